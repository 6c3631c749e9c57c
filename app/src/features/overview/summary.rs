//! The card with the current status, the impact and the next step.

use super::axis::find_resolution;
use super::follow::{check, select};
use crate::api::incident::AcceptDrafts;
use crate::api::overview::ORIGIN_PLACEHOLDER;
use crate::features::note::composer::can_add;
use crate::layout::status_rights::{can_set_status, name_status_owner};
use crate::live::{Live, live_view};
use crate::markup::fragments::Room;
use crate::ui::dialog::{dialog_button, dialog_icon_button};
use crate::ui::field::hidden;
use crate::ui::form::CommandForm;
use crate::ui::form_base::FormBase;
use crate::ui::icon::Icon;
use crate::ui::numbers::{checked_inline, checked_prose};
use crate::ui::page::PageContext;
use crate::ui::prose::Prose;
use crate::ui::reactive::effect;
use crate::ui::status::{Tone, notice};
use crate::ui::submission::Submission;
use crate::ui::time::{short_time, time_ago};
use ledger::id::AnyId;
use ledger::model::event::IncidentState;
use ledger::rules::drafts::Drafts;
use ledger::text::{Prose as Text, abridge};
use leptos::prelude::*;
use views::chip::Chips;
use views::investigation::WrittenView;
use views::overview::StatusSummary;

/// A status or next step of this length is shown whole, so that a decision needs no further click.
const MAX_DECISION_CHARS: usize = 320;
/// An impact or a description of up to this length is shown whole.
const MAX_REPORT_CHARS: usize = 200;
/// About two lines. A text that is not shown whole ends after a sentence and links to the rest.
const MAX_START_CHARS: usize = 130;
/// A longer status would take more than two lines in the type of a headline.
const MAX_HEADLINE_CHARS: usize = 140;

#[derive(Clone, Copy)]
pub(crate) struct Summary {
    page: PageContext,
    written: Memo<StatusSummary>,
    /// Has only the warnings unless the user can accept a draft.
    drafts: Memo<Drafts>,
    /// Stands in for the status, until there is one.
    description: Memo<String>,
    can_edit: Memo<bool>,
    /// A member who stands in for the coordinator may edit only the status.
    can_edit_status: Memo<bool>,
    /// The address of the dialog that resolves the incident. Empty until the alert has cleared.
    resolution: Memo<String>,
}

/// One of the three texts, with what Inquest has to say about it.
#[derive(Clone, PartialEq)]
struct Field {
    written: Option<WrittenView>,
    draft: Option<String>,
    warning: Option<String>,
}

impl Summary {
    /// Until the first hypothesis of an alert, the incident's description is left out, because the axis
    /// says more. Once the alert has cleared, the dialog that resolves the incident replaces the drafts.
    pub(crate) fn new(
        page: PageContext,
        written: Memo<StatusSummary>,
        drafts: Drafts,
        room: RwSignal<Room>,
    ) -> Self {
        let is_first_screen = check(room, |room| room.is_first_screen);
        let resolution =
            select(room, |room| find_resolution(room).map_or("", |offer| &offer.dialog));
        let can_edit = Memo::new(move |_| page.coordinates() && can_add(page));
        let can_edit_status = Memo::new(move |_| can_set_status(page) && can_add(page));
        let offered = live_view(drafts, |incident| Some((incident.views.drafts)(&incident.state)));
        let drafts = Memo::new(move |_| {
            let offers_drafts = can_edit.get() && resolution.read().is_empty();
            if offers_drafts { offered.get() } else { offered.get().keep_only_warnings() }
        });
        let description = Memo::new(move |_| {
            if is_first_screen.get() || written.read().status.is_some() {
                return String::new();
            }
            page.header.read().description.clone()
        });
        Self { page, written, drafts, description, can_edit, can_edit_status, resolution }
    }

    pub(crate) fn render_card(self, chat_text: String) -> AnyView {
        let chips = Signal::derive(move || self.written.read().chips.clone());
        let follow = |find: fn(Self) -> Option<Field>| Memo::new(move |_| find(self));
        let status = follow(Self::find_status);
        let is_headline = move || {
            let written = self.written.read();
            let status = written.status.as_ref();
            status.is_some_and(|status| status.text.0.chars().count() <= MAX_HEADLINE_CHARS)
        };
        let description = move || {
            let text = Some(self.description.get()).filter(|text| !text.is_empty())?;
            // The description is written before there is any evidence, so its numbers are not checked.
            Some(render_start(&text, MAX_REPORT_CHARS, |text| {
                view! { <Prose text chips/> }.into_any()
            }))
        };
        let is_resolved =
            Memo::new(move |_| self.page.header.read().state == IncidentState::Resolved);
        let (impact, next_step) = (follow(Self::find_impact), follow(Self::find_next_step));
        let impact = move || {
            let label = if is_resolved.get() { "Past impact" } else { "Impact" };
            Some(render_property(label, impact.get()?.render("Recorded", MAX_REPORT_CHARS, chips)))
        };
        let next_step = move || {
            let text = next_step.get()?.render("Draft", MAX_DECISION_CHARS, chips);
            Some(render_property("Next step", text))
        };
        view! {
            <section class="card summary" aria-label="Summary">
                <h2 class="sr-only">"Status"</h2>
                <div class="summary-texts">
                    <div class="summary-status" class:is-headline=is_headline>
                        {description}
                        {move || Some(status.get()?.render("Draft", MAX_DECISION_CHARS, chips))}
                    </div>
                    <dl class="properties">{impact} {next_step}</dl>
                    <p class="meta">{move || self.render_origin()} " " {render_chat_copy(chat_text)}</p>
                </div>
                <div class="cluster summary-controls">
                    {move || self.offer_drafts()}
                    {move || self.render_button()}
                    {move || self.offer_resolution()}
                </div>
            </section>
        }
        .into_any()
    }

    fn find_status(self) -> Option<Field> {
        let drafts = self.drafts.get();
        Field::new(self.written.get().status, drafts.status, drafts.stale.status)
    }

    fn find_impact(self) -> Option<Field> {
        let drafts = self.drafts.get();
        Field::new(self.written.get().impact, drafts.impact, drafts.stale.impact)
    }

    fn find_next_step(self) -> Option<Field> {
        Field::new(self.written.get().next_step, None, self.drafts.get().stale.next_step)
    }

    fn render_origin(self) -> AnyView {
        let (origin, time) = match &self.written.read().status {
            Some(written) => (format!("Written by {}, ", written.by.name), time_ago(written.at)),
            None if self.description.read().is_empty() => {
                return "Nobody has written a status yet.".into_any();
            }
            None => {
                let opened = self.page.header.read_untracked().opened.at;
                ("From the description, as of ".to_owned(), short_time(opened))
            }
        };
        vec![origin.into_any(), time].into_any()
    }

    /// A contributor who may not edit the status learns who may.
    fn render_button(self) -> Option<AnyView> {
        if self.can_edit_status.get() {
            let has_text = self.written.with(|written| {
                written.status.is_some() || written.impact.is_some() || written.next_step.is_some()
            });
            let label = if has_text { "Update" } else { "Write a status" };
            let dialog = if self.can_edit.get() { "update-status" } else { "edit-status" };
            return Some(dialog_button(label, "button", dialog, &[]));
        }
        let label = can_add(self.page).then(|| name_status_owner(self.page))?;
        Some(dialog_icon_button(Icon::Lock, &label, "coordinator", &[]))
    }

    fn offer_resolution(self) -> Option<AnyView> {
        let dialog = Some(self.resolution.get()).filter(|dialog| !dialog.is_empty())?;
        let is_allowed = self.page.can_write() && can_set_status(self.page);
        is_allowed.then(|| {
            view! { <a class="button primary" href=dialog>"Resolve incident"</a> }.into_any()
        })
    }

    /// One button accepts all drafts that the card shows. The dialog of **Update** accepts only some.
    fn offer_drafts(self) -> Option<AnyView> {
        let Drafts { impact, status, .. } = self.drafts.get();
        let fields: Vec<_> = [("impact", impact), ("status", status)]
            .into_iter()
            .filter_map(|(name, text)| Some(hidden(name, &text?)))
            .collect();
        let label = match fields.len() {
            0 => return None,
            1 => "Accept draft",
            _ => "Accept drafts",
        };
        let render = || {
            view! {
                <CommandForm action={Submission::to::<AcceptDrafts>()} name="accept-drafts">
                    {fields}
                    <button class="button">{label}</button>
                </CommandForm>
            }
            .into_any()
        };
        Some(FormBase::following(self.page).provide(render))
    }
}

impl Field {
    fn new(
        written: Option<WrittenView>,
        draft: Option<String>,
        warning: Option<String>,
    ) -> Option<Self> {
        (written.is_some() || draft.is_some()).then_some(Self { written, draft, warning })
    }

    /// `origin` labels the draft: the impact is quoted from the record, whereas Inquest words the status.
    fn render(self, origin: &'static str, limit: usize, chips: Signal<Chips>) -> AnyView {
        let Self { written, draft, warning } = self;
        let current = written.as_ref().map_or("", |written| written.text.0.as_str());
        let draft = draft.map(|draft| render_draft(origin, &draft, current, chips));
        let parts = [warning.map(render_stale_notice), render_field(written, limit, chips), draft];
        parts.into_iter().flatten().collect::<Vec<_>>().into_any()
    }
}

pub(crate) fn render_stale_notice(warning: String) -> AnyView {
    notice(Tone::Warning, view! { <b>"Out of date: "</b> {warning} })
}

fn render_property(label: &'static str, text: AnyView) -> AnyView {
    view! { <dt>{label}</dt> <dd>{text}</dd> }.into_any()
}

/// An ellipsis stands for the first sentences of the draft, if the `written` text above has them.
fn render_draft(origin: &'static str, draft: &str, written: &str, chips: Signal<Chips>) -> AnyView {
    let splits = draft.match_indices(' ').filter_map(|(at, _)| draft.split_at_checked(at));
    let shared = splits.filter(|(start, _)| start.ends_with('.') && written.starts_with(start));
    let news = shared.min_by_key(|(_, rest)| rest.len());
    let text = Text(news.map_or_else(|| draft.to_owned(), |(_, rest)| format!("…{rest}")));
    view! {
        <p class="summary-draft">
            <span class="badge neutral">{origin}</span> " " {checked_inline(text, &[], chips)}
        </p>
    }
    .into_any()
}

fn render_field(
    written: Option<WrittenView>,
    limit: usize,
    chips: Signal<Chips>,
) -> Option<AnyView> {
    let written = written?;
    let cites = list_ids(&written.text.0);
    Some(render_start(&written.text.0, limit, |start| checked_prose(start, &cites, chips)))
}

/// The start that is shown may end before the citations, and the overview has no Markdown parser.
fn list_ids(text: &str) -> Vec<AnyId> {
    let words = text.split(|letter: char| !letter.is_alphanumeric() && letter != '-');
    words.filter_map(|word| word.parse().ok()).collect()
}

/// A text of up to `limit` characters is shown whole. A start that is still too long is clamped.
fn render_start(text: &str, limit: usize, render: impl FnOnce(Text) -> AnyView) -> AnyView {
    let is_short = text.chars().count() <= limit;
    let start = if is_short { text.to_owned() } else { abridge(text, MAX_START_CHARS) };
    let overflows =
        start.chars().count() > limit || start.lines().count() > 3 || start.contains("![");
    let more =
        (overflows || start != text).then(|| dialog_button("Read more", "link", "summary", &[]));
    let start = render(Text(start));
    view! { <div class:excerpt=overflows>{start}</div> {more} }.into_any()
}

/// A button that copies the status as plain text. It appears after hydration.
pub(crate) fn render_chat_copy(initial: String) -> AnyView {
    let past = use_context::<Live>().unwrap_or_default().past;
    let text = live_view(initial, |incident| {
        Some((incident.views.chat_copy)(&incident.state, &incident.slug, ORIGIN_PLACEHOLDER))
    });
    let origin = RwSignal::new(None);
    effect(move |_| origin.set(location().origin().ok()));
    let button = move || {
        let origin: String = origin.get().filter(|_| !past.is_on() && !text.read().is_empty())?;
        let text = text.read().replace(ORIGIN_PLACEHOLDER, &origin);
        Some(view! { <button type="button" class="link" data-copy=text>"Copy for chat"</button> })
    };
    button.into_any()
}
