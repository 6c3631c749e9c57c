# Jaeger 2 on loopback. The lab and the matrix fill in the ports.
service:
  extensions: [jaeger_storage, jaeger_query]
  pipelines:
    traces: { receivers: [otlp], exporters: [jaeger_storage_exporter] }
  telemetry:
    metrics: { level: none }
    traces: { level: none }
    logs: { level: warn }
extensions:
  jaeger_storage:
    backends:
      main: { badger: { ephemeral: true } } # Its memory storage finds no errors.
  jaeger_query:
    storage: { traces: main }
    enable_tracing: false
    http: { endpoint: "127.0.0.1:QUERY_PORT" }
    grpc: { endpoint: "127.0.0.1:GRPC_PORT" }
receivers:
  otlp:
    protocols:
      http: { endpoint: "127.0.0.1:OTLP_PORT" }
exporters:
  jaeger_storage_exporter: { trace_storage: main }
