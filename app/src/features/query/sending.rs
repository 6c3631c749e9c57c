//! Sends a query that does not come from submitting the form.

use crate::glue;
use crate::ui::form::{CommandSeed, command_id};
use crate::ui::query_fields::Fields;
use crate::ui::stream_context::StreamContext;
use crate::ui::submission::Submission;
use ledger::id::{QuestionId, Slug};
use leptos::prelude::*;
use service_types::records::RunStarted;

/// Each call of the returned function is a new command. `origin` keeps its IDs apart from those of
/// other senders.
pub(super) fn prepare_sending(
    run: Submission<RunStarted>,
    origin: &'static str,
) -> Callback<(Fields, Option<QuestionId>)> {
    let slug = expect_context::<Slug>();
    let stream = expect_context::<StreamContext>().stream.get_value();
    let seed = use_context::<CommandSeed>().map(|seed| seed.0).unwrap_or_default();
    let last_version = StoredValue::new(0_u64);
    Callback::new(move |(fields, question): (Fields, Option<QuestionId>)| {
        // A browser's clock can be too coarse to tell two queries apart.
        let version = glue::now_us().unsigned_abs().max(last_version.get_value() + 1);
        last_version.set_value(version);
        let command = command_id(&seed, origin, version);
        let question = question.map(|id| id.to_string()).unwrap_or_default();
        let mut form = Vec::from(fields.named());
        form.extend([
            ("slug", slug.0.as_str()),
            ("stream", stream.0.as_str()),
            ("command_id", command.0.as_str()),
            ("question", question.as_str()),
        ]);
        run.send(&form);
    })
}
