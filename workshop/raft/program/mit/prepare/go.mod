module prepare

go 1.25
