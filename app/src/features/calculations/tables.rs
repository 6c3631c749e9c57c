//! The choice of evidence, and its columns.

use crate::ui::chip::id_chip;
use crate::ui::field::SelectField;
use crate::ui::list::CollectView;
use crate::ui::status::{Tone, notice};
use evidence::display::{format_count, format_grouped};
use ledger::id::EvidenceId;
use leptos::prelude::*;
use service_types::calculations::TableSchema;

pub(super) fn render_choice(choices: &[(EvidenceId, String)], inputs: &[EvidenceId]) -> AnyView {
    let select = |name: &'static str, label: &'static str, position: usize| {
        let choices = choices.iter().map(|(id, title)| (id.to_string(), format!("{id} {title}")));
        let options = std::iter::once((String::new(), "None".to_owned())).chain(choices).collect();
        let value = inputs.get(position).map(ToString::to_string).unwrap_or_default();
        view! { <SelectField name label options value/> }
    };
    view! {
        <form class="field-row" method="get">
            {select("e", "Evidence", 0)} {select("with", "Compare or join with", 1)}
            <button class="button">"Use evidence"</button>
        </form>
    }
    .into_any()
}

/// `remedy` is a control that fills the table's gaps.
pub(super) fn render_table(table: &TableSchema, remedy: Option<AnyView>) -> AnyView {
    let columns = table.columns.iter().map(|(name, kind)| {
        view! { <li><code>{name.clone()}</code> " " <span class="meta">{kind.as_str()}</span></li> }
    });
    let gaps = table.gaps.iter().map(|gap| notice(Tone::Warning, format!("Incomplete: {gap}")));
    let label = format!("Columns of {}", table.name);
    view! {
        <section class="card">
            <header class="card-header">
                <h2>"Table " <code>{table.name.clone()}</code></h2>
                <span class="meta grow">{format_count(format_grouped(table.rows), "row")}</span>
                {id_chip(table.evidence)}
            </header>
            <div class="card-body stack">
                {gaps.collect_view()} {remedy}
                <ul class="column-list" aria-label=label>{columns.collect_view()}</ul>
            </div>
        </section>
    }
    .into_any()
}
