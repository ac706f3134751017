package service

import (
	"database/sql"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// execSQL changes the bot's database behind its back.
func (c *company) execSQL(statement string, args ...any) {
	c.t.Helper()

	db, err := sql.Open("sqlite", "file:"+filepath.Join(c.dir, "bot.db")+"?_pragma=busy_timeout(5000)")
	check(c.t, err)
	defer db.Close()

	_, err = db.Exec(statement, args...)
	check(c.t, err)
}

// fillStore takes up all free pages of the database, and emptyStore gives them back.
func (c *company) fillStore() { c.execSQL("CREATE TABLE ballast AS SELECT zeroblob(2000000)") }

func (c *company) emptyStore() { c.execSQL("DROP TABLE ballast") }

// restartAtStoreLimit sets max_store_bytes to the file's size.
func (c *company) restartAtStoreLimit() {
	c.stop()
	c.service.clusters.Close()

	file, err := os.Stat(filepath.Join(c.dir, "bot.db"))
	check(c.t, err)
	c.configure(withSlack + fmt.Sprintf("max_store_bytes: %d\n", file.Size()))
	c.start()
}

func (c *company) wantReadiness(code int, parts ...string) {
	c.t.Helper()

	answer := c.request(http.MethodGet, "/-/ready", "", "")
	if answer.Code != code {
		c.t.Errorf("/-/ready is %d %q, want %d", answer.Code, answer.Body, code)
	}
	for _, part := range parts {
		if !strings.Contains(answer.Body.String(), part) {
			c.t.Errorf("/-/ready lacks %q: %q", part, answer.Body)
		}
	}
}

func TestABotThatStartsWithAFullDatabaseIsNotReady(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		c.fillStore()
		c.restartAtStoreLimit()
		time.Sleep(time.Second)
		c.wantMetric("store_failing 1")
		c.wantReadiness(http.StatusServiceUnavailable, "cannot be written: full", "max_store_bytes")

		time.Sleep(time.Minute)
		c.wantMetric("store_failing 1")

		c.emptyStore()
		time.Sleep(20 * time.Second)
		c.wantMetric("store_failing 0")
		c.wantReadiness(http.StatusOK)
	})
}

func TestAFullDatabaseIsReportedUntilTheOutagePages(t *testing.T) {
	inCompany(t, withSlack, func(_ *testing.T, c *company) {
		c.restartAtStoreLimit()
		time.Sleep(5 * time.Minute)
		c.fillStore()

		c.orders.Hang(2)
		time.Sleep(4 * time.Minute)
		c.wantPages()
		time.Sleep(2 * time.Minute)
		c.wantMetric("outages_unpaged 1")
		for range 10 {
			c.wantMetric("store_failing 1")
			c.wantReadiness(http.StatusServiceUnavailable, "No new incident is posted or paged")
			time.Sleep(7 * time.Second)
		}

		c.emptyStore()
		time.Sleep(time.Minute)
		c.wantMetric("store_failing 0")
		c.wantReadiness(http.StatusOK)
		c.wantPages("shop orders firing")
		c.wantMetric("outages_unpaged 0")
	})
}
