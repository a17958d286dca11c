module workshop.local/adapter

go 1.25
