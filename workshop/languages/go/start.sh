GOGC=800 exec go run . # collect garbage less often: calls allocate a lot, but keep nothing
