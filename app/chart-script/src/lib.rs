//! The script with which the server draws charts: `app/web/src/drawing.js`, bundled with ECharts.
//!
//! It is separate from `assets` so that `engine` can be built and tested without the WebAssembly.

static SCRIPT: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/drawing.js"));

/// Returns `None` in a development build that was made without Node.js or the npm packages.
pub fn get() -> Option<&'static [u8]> {
    (!SCRIPT.is_empty()).then_some(SCRIPT)
}
