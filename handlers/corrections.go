package handlers

import (
	"errors"

	"fingerpost/internal/httpapi"
	"fingerpost/internal/text/lang"
)

const (
	memberURL = "/api/v1/brokers/{brokerName}/members/{brokerId}"
	routeURL  = "/api/v1/topics/{topic}/route"
)

// corrections maps requests that users guess to those that they mean. A wrong prefix, a trailing slash and
// POST in place of PUT need no entry.
var corrections = map[string]string{
	"POST /brokers":                        "PUT " + memberURL,
	"PUT /brokers":                         "PUT " + memberURL,
	"POST /brokers/{brokerName}":           "PUT " + memberURL,
	"PUT /brokers/{brokerName}":            "PUT " + memberURL,
	"POST /brokers/{brokerName}/members":   "PUT " + memberURL,
	"PUT /brokers/{brokerName}/members":    "PUT " + memberURL,
	"POST /brokers/{brokerName}/heartbeat": "POST " + memberURL + "/heartbeat",
	"GET /brokers/{brokerName}/members":    "GET /api/v1/brokers/{brokerName}",
	"GET /route":                           "GET " + routeURL,
	"GET /route/{topic}":                   "GET " + routeURL,
	"GET /routes/{topic}":                  "GET " + routeURL,
	"GET /topic/{topic}/route":             "GET " + routeURL,
	"GET /topics/{topic}/routes":           "GET " + routeURL,
	"POST /brokers/register":               "PUT " + memberURL,
	"PUT /brokers/register":                "PUT " + memberURL,
	"POST /brokers/heartbeat":              "POST " + memberURL + "/heartbeat",
	"GET /clusterInfo":                     "GET /api/v1/cluster-info",
	"GET /clusterinfo":                     "GET /api/v1/cluster-info",
	"GET /cluster_info":                    "GET /api/v1/cluster-info",
	"GET /cluster":                         "GET /api/v1/cluster-info",
	"GET /cluster/info":                    "GET /api/v1/cluster-info",
	"GET /status":                          "GET /api/v1/overview",
	"GET /dashboard":                       "GET /ui/",
	"GET /health":                          "GET /healthz",
	"GET /live":                            "GET /livez",
	"GET /ready":                           "GET /readyz",
}

// withRegistrationShape describes the whole body in the help of an error about a field. Otherwise a user who guesses
// learns only one field with each attempt.
func withRegistrationShape(err error) error {
	p, isProblem := errors.AsType[*httpapi.Problem](err)
	if isProblem && (p.Code == "unknown-field" || p.Code == "validation-failed") {
		p.Help = lang.English.Text("A registration needs clusterName and brokerAddr (host:port). Its topicConfigTable maps the name of each topic to an object with readQueueNums and writeQueueNums. /openapi.json lists all fields.")
	}
	return err
}
