//! The building blocks of an item's page and drawer.

use crate::ui::cautions::render_supplier;
use crate::ui::chip::{Chip, named_item};
use crate::ui::list::CollectView;
use crate::ui::outcome::render_short_outcome;
use crate::ui::time::{TimeFormat, Timestamp};
use evidence::time::Micros;
use ledger::id::{AnyId, Slug};
use leptos::prelude::*;
use std::fmt::Display;
use views::chip::Chips;
use views::parts::{EvidenceLine, StreamLink};

/// Builds a list of names and values.
#[derive(Default)]
pub(crate) struct Properties(Vec<(String, AnyView)>);

impl Properties {
    /// Skips an empty value.
    pub(crate) fn add(&mut self, name: &str, value: impl Into<String>) {
        let value: String = value.into();
        if !value.is_empty() {
            self.add_view(name, value);
        }
    }

    pub(crate) fn add_time(&mut self, name: &str, at: Micros) {
        self.add_view(name, view! { <Timestamp at form=TimeFormat::Full/> });
    }

    pub(crate) fn add_view(&mut self, name: &str, value: impl IntoView) {
        self.0.push((name.to_owned(), value.into_any()));
    }

    pub(crate) fn render(self) -> AnyView {
        let rows =
            self.0.into_iter().map(|(name, value)| view! { <dt>{name}</dt> <dd>{value}</dd> });
        view! { <dl class="properties">{rows.collect_view()}</dl> }.into_any()
    }
}

pub(crate) fn render_section(title: &str, content: impl IntoView) -> AnyView {
    let content = content.into_any();
    view! { <section class="stack tight"><h3>{title.to_owned()}</h3> {content}</section> }
        .into_any()
}

/// Renders nothing if `ids` is empty.
pub fn render_cited_by(ids: Vec<AnyId>, chips: Signal<Chips>) -> impl IntoView {
    (!ids.is_empty()).then(|| render_section("Cited by", render_item_list(&ids, chips)))
}

pub(crate) fn render_item_list(ids: &[AnyId], chips: Signal<Chips>) -> AnyView {
    let rows = ids.iter().map(
        |&id| view! { <li class="row multiline"><p class="grow">{named_item(id, chips)}</p></li> },
    );
    view! { <ul class="item-list scroll-box">{rows.collect_view()}</ul> }.into_any()
}

/// The evidence that `owner` cites, with each outcome.
pub fn render_evidence_list(
    owner: impl Display,
    lines: Vec<EvidenceLine>,
    chips: Signal<Chips>,
) -> AnyView {
    if lines.is_empty() {
        return view! { <p class="meta">"No evidence cited"</p> }.into_any();
    }
    let rows = lines.into_iter().map(|EvidenceLine { id, line, reads, shown, .. }| {
        let title = move || {
            chips.read().get(&id.into()).map_or_else(|| reads.clone(), |item| item.text.clone())
        };
        let label = view! { <span class="grow named-item">{title}</span> };
        let outcome = render_short_outcome(shown);
        let supplier = render_supplier(id);
        view! { <li class="row run-row">{label} {outcome} {supplier} <Chip id line chips/></li> }
    });
    let owner = owner.to_string();
    let mention = owner.parse().ok().map(AnyId::mention);
    let label = format!("Evidence of {}", mention.unwrap_or(owner));
    view! { <ul class="item-list scroll-box" aria-label=label>{rows.collect_view()}</ul> }
        .into_any()
}

pub fn stream_link(stream: &StreamLink) -> impl IntoView + use<> {
    let slug = use_context::<Slug>().map(|slug| slug.0).unwrap_or_default();
    view! { <a href=format!("/i/{slug}/s/{}", stream.key)>{stream.name.clone()}</a> }
}
