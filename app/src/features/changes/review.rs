//! How a scan read its source: the line above the table, and the dialog that **Review** opens.

use crate::api::interpretation::read_interpretation;
use crate::ui::dialog::{Dialog, DialogRequest, dialog_url};
use crate::ui::error::describe;
use crate::ui::list::CollectView;
use crate::ui::reactive::resource;
use crate::ui::status::{Tone, notice};
use evidence::display::format_count;
use ledger::id::EvidenceId;
use leptos::prelude::*;
use service_types::changes::{GuessedMetric, Interpretation, InterpretationSummary, ServicesView};

const DIALOG: &str = "review-source";
/// With more, the sections below the list would be out of sight.
const MAX_UNFOLDED_ITEMS: usize = 6;

/// Opens the dialog for a scan of metrics.
fn review_url(scan: EvidenceId) -> String {
    dialog_url(DIALOG, &[("evidence", &scan.to_string())])
}

/// A line for each scan that recorded how it read its source.
pub(super) fn render_review(services: Memo<ServicesView>) -> AnyView {
    // A running scan updates the view often, which must not take the focus from a link.
    let summaries = Memo::new(move |_| services.read().interpretations.clone());
    let lines = move || {
        let summaries = summaries.get();
        let has_several = summaries.len() > 1;
        let render = |InterpretationSummary { evidence, source, text, .. }| {
            let text = if has_several { format!("{source}: {text}") } else { text };
            view! {
                <span class="review-line">
                    <span class="meta">{text}</span>
                    <a class="link" href=review_url(evidence) aria-label=format!("Review {source}")>
                        "Review"
                    </a>
                </span>
            }
        };
        summaries.into_iter().map(render).collect_view()
    };
    lines.into_any()
}

pub(crate) fn build_dialog(request: &DialogRequest<'_>) -> Option<Dialog> {
    if request.name != DIALOG {
        return None;
    }
    let scan: EvidenceId = request.parse("evidence")?;
    let source = request.state.find_run(scan)?.source.clone();
    let slug = request.page.slug();
    let interpretation = resource(|| (), move |()| read_interpretation(slug.clone(), scan));
    let content = move || {
        interpretation.get().map(|loaded| match loaded {
            Ok(Some(interpretation)) => render_sections(interpretation),
            Ok(None) => view! { <p>"This scan can no longer be read."</p> }.into_any(),
            Err(error) => notice(Tone::Danger, describe(&error)),
        })
    };
    let loading = || view! { <p>"Loading…"</p> };
    let body = view! {
        <div class="card-body stack loose review">
            <p class="meta">{format!("{source}, as scanned in {scan}")}</p>
            <Suspense fallback=loading>{content}</Suspense>
        </div>
    };
    Some(Dialog::new("How this source was read", body).wide())
}

fn render_sections(interpretation: Interpretation) -> AnyView {
    let Interpretation { service_count, services, families, custom, guess_count, guesses, .. } =
        interpretation;
    let mut sections = Vec::new();
    if guess_count > 0 {
        let note = "These are not in the catalog, so their names and labels were used. To correct \
                    one, add its entry to the end of the configuration file, edit it, and restart \
                    Inquest.";
        let items = guesses.into_iter().map(render_guess).collect();
        sections.push(render_section("Guessed", note, items, guess_count));
    }
    if service_count > 0 {
        let items = services.into_iter().map(|service| {
            render_item(view! { <b>{service.name}</b> }.into_any(), service.description)
        });
        sections.push(render_section("Services", "", items.collect(), service_count));
    }
    if !custom.is_empty() {
        let count = custom.len();
        let items = custom.into_iter().map(|entry| {
            render_item(view! { <code>{entry.names}</code> }.into_any(), entry.description)
        });
        sections.push(render_section("Your entries", "", items.collect(), count));
    }
    let known = if families.is_empty() { "None".to_owned() } else { families.join(", ") };
    sections.push(render_section("Known", &known, Vec::new(), 0));
    sections.into_any()
}

/// `total` also counts the items that the scan did not record.
fn render_section(title: &str, note: &str, mut items: Vec<AnyView>, total: usize) -> AnyView {
    let mut parts = vec![view! { <h3>{title.to_owned()}</h3> }.into_any()];
    let unrecorded = total.saturating_sub(items.len());
    let folded = items.split_off(items.len().min(MAX_UNFOLDED_ITEMS));
    if !note.is_empty() {
        parts.push(view! { <p>{note.to_owned()}</p> }.into_any());
    }
    if !items.is_empty() {
        parts.push(view! { <ul>{items}</ul> }.into_any());
    }
    if !folded.is_empty() {
        let label = format!("Show {} more", folded.len());
        let rest =
            view! { <details><summary class="link">{label}</summary> <ul>{folded}</ul></details> };
        parts.push(rest.into_any());
    }
    if unrecorded > 0 {
        let count = format_count(unrecorded, "other");
        let text = format!("Not shown: {count}. Compare with a label filter to see fewer.");
        parts.push(view! { <p>{text}</p> }.into_any());
    }
    view! { <section>{parts}</section> }.into_any()
}

fn render_item(name: AnyView, description: String) -> AnyView {
    view! { <li>{name} <span class="meta">{description}</span></li> }.into_any()
}

fn render_guess(GuessedMetric { name, description, entry, .. }: GuessedMetric) -> AnyView {
    let label = format!("Copy entry for {name}");
    let copied = entry.clone();
    view! {
        <li class="review-guess">
            <details>
                <summary><code>{name}</code> <span class="meta">{description}</span></summary>
                <pre class="code">{entry}</pre>
            </details>
            <button type="button" class="button needs-script" data-copy=copied aria-label=label>
                "Copy entry"
            </button>
        </li>
    }
    .into_any()
}
