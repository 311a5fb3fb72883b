module labrpc

go 1.15
