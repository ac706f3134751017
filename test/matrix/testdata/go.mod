// This file keeps the folder out of the zip that `go install` downloads. Tests read the folder from a clone.
module github.com/kafka-oncall/kafka-oncall/test/matrix/testdata
