//! The REST API, the MCP server and webhooks.
