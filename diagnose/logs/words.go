package logs

import (
	"strings"
	"sync"
)

// vocabulary are the words of known lines. They tell a break inside a word from one
// between two.
var vocabulary = sync.OnceValue(func() map[string]bool {
	out := map[string]bool{}
	for _, p := range table() {
		for _, w := range strings.Fields(p.word) {
			out[plain(w)] = true
		}
	}

	for _, w := range strings.Fields(commonWords) {
		out[w] = true
	}

	return out
})

const commonWords = `a an and are as at be been by can could does each either error failed failing for from had has have if in info into is it its
within means more no not of on or that the their then this time to too until up was were which will with without
between subsequent calls longer than configured typically implies poll loop spending much processing messages you address increasing reducing maximum size batches returned
member group generation request response state reason old new node broker unable process fetch likely evicted session sending full establish
because since while during before after client consumer coordinator partition partitions offset offsets topic
adjust revoking assignment rejoining successful last success removing explicit dynamic static replacing
groupid clientid memberid instanceid sessionid generationid groupinstanceid
instance id optional.empty warn warning debug fatal`
