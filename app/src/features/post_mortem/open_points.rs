//! Unfinished work, grouped by kind.

use crate::ui::chip::id_chip;
use crate::ui::dialog::dialog_url;
use crate::ui::icon::{Icon, icon};
use crate::ui::page::PageContext;
use crate::ui::reactive::For;
use ledger::post_mortem::{Lint, Place};
use ledger::view::post_mortem::PostMortemPage;
use leptos::prelude::*;
use std::collections::BTreeSet;

#[component]
pub(super) fn OpenPoints(context: PageContext, page: Memo<PostMortemPage>) -> impl IntoView {
    let points = Memo::new(move |_| page.read().document.lint.clone());
    let groups = move || points.read().iter().map(group_of).collect::<BTreeSet<_>>();
    view! {
        <section class="card open-points" aria-label="Open points">
            <header class="card-header">
                <h2>"Open points"</h2>
                <span class="count">{move || points.read().len()}</span>
            </header>
            <For each=groups key=|name| *name let(name)>{render_group(context, points, name)}</For>
        </section>
    }
}

fn group_of(point: &Lint) -> &'static str {
    match point {
        Lint::RestsOnFallen(_) | Lint::TextRestsOnFallen(_) | Lint::CauseRefuted(_) => {
            "Affected by a retraction or failed test"
        }
        Lint::UncitedNumber { .. } => "Numbers without a citation",
        Lint::RelativeTime { .. } => "Relative times",
        Lint::AbsenceUnproven { .. } => "Unverified zeros",
        Lint::OpenQuestion(_) => "Open questions",
        Lint::OpenContradiction(_) => "Unresolved contradictions",
        Lint::NeverAttacked(_) => "Untested hypotheses",
        Lint::Unmeasured { .. } => "Actions without an outcome",
        Lint::Conflict(_) => "Conflicting edits",
        Lint::FollowUpLacks { .. } => "Incomplete follow-ups",
        Lint::MendUnchecked(_) | Lint::MendMisses(_) => "Unverified fixes",
        Lint::NoMoment(_) => "Missing milestones",
    }
}

fn render_group(context: PageContext, all: Memo<Vec<Lint>>, name: &'static str) -> AnyView {
    let points = Memo::new(move |_| {
        all.read().iter().filter(|point| group_of(point) == name).cloned().collect::<Vec<_>>()
    });
    let rows =
        move || points.read().iter().map(|point| render_point(context, point)).collect_view();
    view! {
        <details>
            <summary class="row">
                <span class="grow">{name}</span>
                <span class="count">{move || points.read().len()}</span>
                {icon(Icon::Down)}
            </summary>
            <ul class="card-body stack">{rows}</ul>
        </details>
    }
    .into_any()
}

fn render_point(context: PageContext, point: &Lint) -> AnyView {
    let message = point.message();
    if let Some(id) = point.target() {
        let rest = message.strip_prefix(&id.to_string()).unwrap_or(&message).to_owned();
        return view! { <li>{id_chip(id)} {rest}</li> }.into_any();
    }
    let href = match point {
        Lint::UncitedNumber { place: Place::Part(part), .. }
        | Lint::RelativeTime { place: Place::Part(part), .. }
        | Lint::TextRestsOnFallen(Place::Part(part)) => {
            dialog_url("edit-section", &[("section", part.anchor())])
        }
        Lint::NoMoment(_) => context.path("timeline"),
        _ => format!("/i/{}", context.slug()),
    };
    view! { <li><a href=href>{message}</a></li> }.into_any()
}
