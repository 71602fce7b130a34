module github.com/nebius/gosdk

go 1.27.0
