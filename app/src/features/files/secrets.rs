//! Points out likely credentials before text leaves the browser.

use crate::ui::status::{Tone, notice};
use evidence::secrets::{Masker, SecretKind};
use leptos::prelude::*;

const MAX_LISTED: usize = 3;

#[component]
pub(crate) fn SecretWarning(#[prop(into)] text: Signal<String>) -> impl IntoView {
    let warning = Memo::new(move |_| describe_secrets(&text.read()));
    view! {
        <div class="secret-warning" role="status">
            {move || warning.get().map(|warning| notice(Tone::Warning, warning))}
        </div>
    }
}

/// Names the first likely secrets and their lines, without repeating them.
pub(super) fn describe_secrets(text: &str) -> Option<String> {
    let mut masker = Masker::default();
    let mut previous = None;
    let found = (1..).zip(text.lines()).filter_map(|(number, line)| {
        let kind = masker.classify(line);
        // A private key has many lines, but is one secret.
        let continues_key = kind == Some(SecretKind::PrivateKey) && previous == kind;
        previous = kind;
        Some(format!("{} on line {number}", kind.filter(|_| !continues_key)?.describe()))
    });
    let found: Vec<String> = found.take(MAX_LISTED).collect();
    (!found.is_empty()).then(|| format!("This may contain a secret: {}.", found.join(", ")))
}
