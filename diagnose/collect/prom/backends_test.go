package prom

import (
	"fmt"
	"net/http"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/calls"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/awstest"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/promstore"
)

func TestSigV4(t *testing.T) {
	awstest.Isolate(t)
	server := awstest.RequireSignature("aps", awstest.RoleKey, promstore.NewServer(healthy(t).st, func() time.Time { return lookAt }))
	for cfg, want := range map[calls.AWSConfig]diagnose.Status{
		{Region: awstest.Region, RoleARN: awstest.RoleARN}:       diagnose.StatusOK,
		{Region: awstest.Region, RoleARN: awstest.RoleARN + "2"}: diagnose.StatusFailed,
		{Region: awstest.Region}:                                 diagnose.StatusForbidden,
		{}:                                                       diagnose.StatusForbidden,
	} {
		if got := promAt(t, server, Config{SigV4: cfg}).Brokers(t.Context(), lookAt, lookBack, brokers(2)).Source; got.Status != want {
			t.Errorf("%+v: %+v, want %s", cfg, got, want)
		}
	}
}

func TestBackEndThatRefusesNamePatterns(t *testing.T) {
	server := promstore.NewServer(healthy(t).st, func() time.Time { return lookAt })
	plain := promAt(t, server, Config{})
	want := plain.Brokers(t.Context(), lookAt, lookBack, brokers(2))
	var names []string
	for _, s := range plain.ask(t.Context(), `count by (__name__) ({__name__=~".+"})`, lookAt).vector {
		names = append(names, string(s.Metric["__name__"]))
	}
	for _, listsNames := range []bool{true, false} {
		var refused atomic.Int32
		got := promAt(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch {
			case strings.Contains(r.FormValue("query"), "__name__=~"):
				refused.Add(1)
				http.Error(w, `{"status":"error","errorType":"bad_data","error":"=~ is an unsupported matchtype for the __name__ label"}`, http.StatusBadRequest)
			case listsNames && r.URL.Path == "/api/v1/label/__name__/values":
				_, _ = fmt.Fprintf(w, `{"status":"success","data":["%s"]}`, strings.Join(names, `","`))
			default:
				server.ServeHTTP(w, r)
			}
		}), Config{}).Brokers(t.Context(), lookAt, lookBack, brokers(2))
		if !listsNames && got.Source.Status == diagnose.StatusFailed {
			continue // a gap, not a cluster without metrics
		}
		if !got.Source.OK() || refused.Load() != 1 {
			t.Fatalf("list of names %t: %d refusals, %+v", listsNames, refused.Load(), got.Source)
		}
		for _, b := range want.Brokers {
			for signal, m := range b.Signals {
				if other := byID(t, got, b.ID).Signals[signal]; other.Status != m.Status || !reflect.DeepEqual(other.Series, m.Series) {
					t.Errorf("list of names %t: broker %d, %s: %+v", listsNames, b.ID, signal, other.Reading)
				}
			}
		}
	}
}
