# The ticket shop's second incident. Inquest adds the first look, and the visitor investigates alone.
coordinator by demo-coordinator

2026-12-26T19:07:37Z open severity 1 onset 2026-12-26T19:04:42Z solo
    title Seat maps are slow or fail to load
    label alertname StorefrontLatencyP95High
    label http_route /api/events/:id/seats
    label job storefront
    label namespace tickets
    stream Metrics ticketshop-metrics demo-coordinator
    stream Traces ticketshop-traces demo-coordinator
    stream Logs ticketshop-logs demo-coordinator
    stream Code ticketshop-code demo-coordinator
    text The ticket shop runs on Kubernetes. The 95th percentile of its seat map is above 500 ms.
