package classpages

import (
	"regexp"
	"strings"
)

// runSuffix matches a name that ends with the id of a run of the lab.
var runSuffix = regexp.MustCompile(`\b(payments|orders|clicks|invoices)-[abl][a-z0-9]{3}\b`)

// companyNames replaces the other names of the recordings. A name comes before its own prefix.
var companyNames = strings.NewReplacer(
	"gamidar-mudeso", "invoicing",
	"puralute", "invoices",
	"stock-901-5-in", "stock-updates",
	"stock-901-5", "inventory",
	"stock-14-3-in", "stock-updates",
	"stock-14-3", "inventory",
	"search-14-6-in", "products",
	"search-14-6", "search",
	"search-17-2-in", "products",
	"search-17-2", "search",
	"search-003.in", "products",
	"search-003", "search",
	"search-005.other", "prices",
	"search-005", "search",
	"audit-14-5-in", "transfers",
	"audit-14-5-tx", "ledger-writer",
	"audit-14-5", "audit",
	"orders-16-8-in", "orders",
	"orders-16-8", "shipping",
	"mail-003.other", "receipts",
	"mail-003", "mailer",
	"fraud-017", "fraud-check",
	"old-stuck", "refunds",
	"kafka-lab-consumer", "acme-client",
	"kafka-lab", "acme-client",
	"127.0.0.1:18410", "kafka-1:9092",
	"127.0.0.1:18417", "kafka-1:9094",
	"127.0.0.1:24206", "connect-1:8083",
	"127.0.0.1", "10.2.7.31",
	"single-0", "sessions-0",
	"strict-", "ledger-",
	"group healthy", "group checkout",
	"Group healthy", "Group checkout",
	"group typo", "group shipping",
	"Group typo", "Group shipping",
)

// rename gives a text of an example names that a company might have. Its figures stay as recorded.
func rename(text string) string {
	return companyNames.Replace(runSuffix.ReplaceAllString(text, "$1"))
}
