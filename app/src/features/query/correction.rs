//! Opens a corrected query in the form that the query came from.

use crate::api::codec::from_json;
use crate::ui::query_fields::Fields;
use evidence::query::Query;
use ledger::id::QuestionId;
use leptos_router::location::Url;
use serde_json::Value;

pub(super) struct Correction {
    /// What the form will show.
    pub text: String,
    /// The query string of the stream's page.
    pub params: String,
}

impl Correction {
    /// A search of the log explorer stays there, with its filters.
    pub(super) fn new(query: &Query, corrected: String, question: Option<QuestionId>) -> Self {
        let fields = Fields::of(query);
        let search = query.ask.annotation().and_then(|note| note.get("search").cloned());
        let in_explorer = search.and_then(|search| {
            let typed = search.get("text")?.as_str()?;
            let text = find_typed_correction(typed, &fields.text, &corrected)?;
            let scope = if query.ask.is_scoped_exploration() { "&scope=incident" } else { "" };
            Some((text, format!("{scope}&explore=1&search={}", Url::escape(&search.to_string()))))
        });
        let (text, explorer_params) = in_explorer.unwrap_or((corrected, String::new()));
        let params = Fields { text: text.clone(), ..fields }.to_url(question);
        Self { text, params: params + &explorer_params }
    }
}

/// What `typed` becomes when `original` is corrected. KQL is corrected as it was typed, but a query
/// string within its whole request. `None` if the correction changes another part of that.
fn find_typed_correction(typed: &str, original: &str, corrected: &str) -> Option<String> {
    if typed.trim() == original.trim() {
        return Some(corrected.to_owned());
    }
    // A correction is written with other spacing.
    let compact = |json: &str| Some(from_json::<Value>(json).ok()?.to_string());
    let original = compact(original)?;
    let corrected = compact(corrected)?;
    [typed, typed.trim()].into_iter().find_map(|typed| {
        let (before, after) = original.split_once(&Value::from(typed).to_string())?;
        let literal = corrected.strip_prefix(before)?.strip_suffix(after)?;
        from_json(literal).ok()
    })
}
