//! Access to the Markdown parser, which is too large to be part of the overview's code.
//!
//! Hydration needs no parser, because the server has rendered every text. Code that the overview
//! reaches calls the parser only through [`parser`].

use super::reactive::{is_hydrating, spawn_local};
use ledger::text::{self, Resolver};
use leptos::prelude::*;
use std::sync::OnceLock;
use wasm_split_helpers::{SplitLoaderError, wasm_split};

pub(crate) type ToHtml = fn(&str, &dyn Resolver) -> String;

pub(crate) struct Parser {
    pub(super) to_html: ToHtml,
    pub(super) to_inline_html: ToHtml,
    one_line: fn(&str, usize) -> String,
}

static PARSER: Parser = Parser {
    to_html: text::to_html,
    to_inline_html: text::to_inline_html,
    one_line: text::one_line,
};

static INSTALLED: OnceLock<&Parser> = OnceLock::new();

thread_local! {
    static ON_INSTALL: ArcTrigger = ArcTrigger::new();
}

/// `None` until the parser has loaded. After hydration, asking for it loads it, and the calling
/// effect then runs again.
pub(crate) fn parser() -> Option<&'static Parser> {
    let parser = if cfg!(feature = "hydrate") { INSTALLED.get().copied() } else { Some(&PARSER) };
    if parser.is_none() && !is_hydrating() {
        ON_INSTALL.with(|trigger| trigger.track());
        spawn_local(load());
    }
    parser
}

/// Links the parser into the caller's wasm module, and makes it available everywhere.
pub(crate) fn install() {
    // If the optimizer knew the only value of `INSTALLED`, its readers would link the parser too.
    if INSTALLED.set(std::hint::black_box(&PARSER)).is_ok() {
        ON_INSTALL.with(|trigger| trigger.notify());
    }
}

/// After a failure, texts are shown as they were typed until a later attempt succeeds.
pub(crate) async fn load() {
    if INSTALLED.get().is_none() {
        let _ = load_markdown().await;
    }
}

#[wasm_split(markdown, fallible)]
fn load_markdown() -> Result<(), SplitLoaderError> {
    install();
    Ok(())
}

/// [`text::one_line`] as a view.
pub(crate) fn render_one_line(source: String, limit: usize) -> AnyView {
    let text = move || match parser() {
        Some(parser) => (parser.one_line)(&source, limit),
        None => evidence::display::shorten(&source, limit),
    };
    text.into_any()
}
