// The server checks each source on a timer, so a test that counts requests must leave those checks out.

/** @type {(body: string) => boolean} Whether a request to Elasticsearch or OpenSearch is such a check. */
export const isHealthCheck = (body) => /match_none|ROW one/.test(body);
