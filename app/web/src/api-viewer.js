// Starts Swagger UI, whose bundle the page has already loaded.

import "./api-viewer.css";

/** @type {(options: Record<string, unknown>) => unknown} */
const createViewer = Reflect.get(globalThis, "SwaggerUIBundle");

// The default validator is an external service.
createViewer({ url: "/api/v1/openapi.json", dom_id: "#viewer", validatorUrl: null, defaultModelsExpandDepth: -1 });
