//! Renders a proof as HTML.
