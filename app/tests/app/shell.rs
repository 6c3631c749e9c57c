//! The document around the app.

use super::site::{extract, get_from_build};
use app::routes::Parts;
use std::sync::Arc;

#[test]
fn a_build_without_wasm_names_the_command_that_serves_working_pages() {
    let html = get_from_build(Parts::default(), "/sign-in");
    let notice = extract(&html, r#"aria-label="Build notice""#, "</section>");
    assert!(notice.contains("cargo xtask run"), "{notice}");
    assert!(html.contains("<main"), "{html}");
}

#[test]
fn with_wasm_nothing_precedes_the_app_that_it_hydrates() {
    let modules = [("site".to_owned(), vec!["/pkg/test/split_site.wasm".to_owned()])];
    let html = get_from_build(Parts(Arc::new(modules.into())), "/sign-in");
    assert_eq!(extract(&html, "<body", "<a "), "<body>");
}
