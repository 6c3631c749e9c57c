//! Keeps the query of the result that is shown in the query box.

use crate::api::streams::StreamData;
use crate::ui::query_fields::{Draft, Fields};
use crate::ui::query_string::find_param;
use api::records::SourceDescription;
use ledger::view::evidence::EvidenceBody;
use leptos::prelude::*;
use leptos_router::hooks::use_location;

#[derive(Clone, PartialEq)]
pub(super) struct ShownQuery {
    fields: Fields,
    /// Whether the URL names the result. Otherwise it is merely the latest.
    pub(super) is_chosen: bool,
}

impl ShownQuery {
    /// `None` while the result is no query that this source's editor could send.
    pub(super) fn follow(
        data: Memo<StreamData>,
        source: Memo<SourceDescription>,
    ) -> Memo<Option<Self>> {
        let search = use_location().search;
        Memo::new(move |_| {
            let (data, source) = (data.read(), source.read());
            let (record, _) = data.expanded.as_ref()?;
            let EvidenceBody::Run(run) = &record.body else { return None };
            let is_chosen = find_param(&search.read(), "e") == Some(record.id.to_string());
            let mut fields = Fields::of(&run.query);
            source.descriptor().find_language(&fields.language)?;
            // The next query should reach the present, which a recording cannot do.
            if !is_chosen && !source.recording {
                (fields.from, fields.to, fields.step) = Default::default();
            }
            let is_typed = run.query.ask.exploration().is_none()
                && (is_chosen || !source.descriptor().has_tools());
            is_typed.then_some(Self { fields, is_chosen })
        })
    }

    pub(super) fn into_fields(self) -> Fields {
        self.fields
    }

    /// Fills the box, and returns whether it did. A result that nobody chose leaves the range as it
    /// is, and never replaces unsent text.
    pub(super) fn put(&self, draft: Draft, previous: Option<&Self>) -> bool {
        let typed = untrack(|| draft.fields());
        if self.is_chosen {
            draft.put(self.fields.clone());
            return true;
        }
        let is_untouched = typed.text.is_empty()
            || previous.is_some_and(|previous| previous.fields.text == typed.text);
        let is_stale = is_untouched && typed.text != self.fields.text;
        if is_stale {
            let Fields { from, to, step, .. } = typed;
            draft.put(Fields { from, to, step, ..self.fields.clone() });
        }
        is_stale
    }
}
