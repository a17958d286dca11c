module workshop.local/selftest

go 1.25
