//! Released chart helpers.

use crate::features::charts::chart::chart_url;
use crate::live::Live;
use crate::ui::dialog::dialog_button;
use crate::ui::stream_context::StreamContext;
use crate::ui::submission::Submission;
use ledger::id::{AnyId, EvidenceId, Slug};
use ledger::model::command::CommandResult;
use leptos::prelude::*;

pub use crate::features::charts::chart::{Chart, ChartProps, chart_url as chart_address};

pub fn drawing_file(slug: &Slug, of: AnyId) -> impl IntoView + use<> {
    let url = chart_url(slug, of);
    let past = use_context::<Live>().unwrap_or_default().past;
    let href = move || format!("{url}.svg?file=true&alone={}", past.is_on());
    view! { <a href=href download="" rel="external">"Download SVG"</a> }
}

pub fn values_file(slug: &Slug, of: EvidenceId, text: &'static str) -> impl IntoView + use<> {
    view! { <a href=format!("/i/{slug}/{of}/table.csv") download="" rel="external">{text}</a> }
}

pub fn note_form(evidence: EvidenceId, _note: Submission<CommandResult>) -> Option<AnyView> {
    let can_write = !use_context::<StreamContext>()?.reads_only.get_untracked();
    let id = evidence.to_string();
    can_write.then(|| dialog_button("Mark a time", "link", "mark-time", &[("item", &id)]))
}
