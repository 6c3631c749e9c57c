//! Renders a proof as Markdown.
