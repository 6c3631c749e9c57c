//! What pages that are made of evidence share: the choice of it, following what is new, and asking for what is not there yet.

use crate::api::write::AskQuestion;
use crate::layout::frame::PageContext;
use crate::live::Live;
use crate::ui::field::stream_options;
use crate::ui::form::CommandForm;
use crate::ui::stream_context::Desk;
use crate::ui::submission::Sending;
use api::error::ApiError;
use api::records::{Choice, Page};
use evidence::time::{Micros, Window};
use ledger::state::{EvidenceKind, Progress, State};
use leptos::prelude::*;
use leptos::task::spawn_local;

/// A choice of evidence in a form that is sent as an address.
pub fn choice_field(
    name: &'static str,
    words: &'static str,
    choices: Signal<Vec<Choice>>,
    chosen: Signal<String>,
    none: Option<&'static str>,
) -> AnyView {
    let options = move || {
        none.map(|none| (String::new(), none.to_owned()))
            .into_iter()
            .chain(choices.with(|all| options_of(all)))
            .collect()
    };
    select_field(name, words, options, chosen)
}

/// Evidence to choose from, as a form sends it.
pub fn options_of(choices: &[Choice]) -> Vec<(String, String)> {
    choices.iter().map(|choice| (choice.id.to_string(), choice.words.clone())).collect()
}

/// A choice of values, each with its words. When more can be chosen, what a person chose stays.
pub fn select_field(
    name: &'static str,
    words: &'static str,
    options: impl Fn() -> Vec<(String, String)> + Send + Sync + 'static,
    chosen: Signal<String>,
) -> AnyView {
    let picked = RwSignal::new(None::<String>);
    let value = Memo::new(move |_| picked.get().unwrap_or_else(|| chosen.get()));
    let option = move |(own, words): (String, String)| {
        view! { <option value=own.clone() selected=move || value.with(|value| *value == own)>{words}</option> }
    };
    view! {
        <label>
            {words} " " <select name=name on:change=move |event| picked.set(Some(event_target_value(&event)))>
                <For each=options key=Clone::clone children=option/>
            </select>
        </label>
    }
    .into_any()
}

/// A line of text in such a form.
pub fn text_field(
    name: &'static str,
    words: &'static str,
    value: impl Into<Signal<String>>,
    hint: &'static str,
) -> AnyView {
    let value = value.into();
    view! { <label>{words} " " <input type="text" name=name value=value placeholder=hint autocomplete="off"/></label> }.into_any()
}

/// A part of a page that is kept up to date: what is made of it stays until that part changes, with all that was typed there.
pub fn part<T, Part>(
    page: RwSignal<T>,
    part: impl Fn(&T) -> Part + Send + Sync + 'static,
) -> Signal<Part>
where
    T: Send + Sync + 'static,
    Part: PartialEq + Send + Sync + 'static,
{
    Memo::new(move |_| page.with(&part)).into()
}

/// Keeps a page of evidence up to date: `read` makes it anew whenever evidence came or fell, and when the screen looks back.
pub fn follow_evidence<T, Reading>(
    page: RwSignal<T>,
    context: PageContext,
    read: impl Fn(Option<Micros>) -> Reading + 'static,
) where
    T: Send + Sync + 'static,
    Reading: Future<Output = Result<Page<T>, ApiError>> + 'static,
{
    let live = use_context::<Live>().unwrap_or_default();
    let made_of = context.frame.with_value(|frame| frame.seq);
    let answered = |state: &State| {
        let is_there = |what: &EvidenceKind| !matches!(what, EvidenceKind::Run(run) if matches!(run.progress, Progress::Pending));
        state.evidence.values().filter(|record| is_there(&record.what)).count()
    };
    let seen = Memo::new(move |_| {
        live.shown(|room| {
            room.map(|room| (answered(&room.state), room.state.fallen.len(), live.past.at.get()))
        })
    });
    Effect::new(move |before: Option<Option<_>>| {
        let now = seen.get();
        let is_new = match before.flatten() {
            Some(before) => now != Some(before),
            // The first state mostly is the one that the page was made of, but more may have come while the page was on its way here.
            None => live
                .room
                .with_untracked(|room| room.as_ref().is_some_and(|room| room.state.seq > made_of)),
        };
        if is_new {
            let at = live.past.at.get_untracked();
            let reading = read(at);
            spawn_local(async move {
                if let Ok(fresh) = reading.await
                    && at == live.past.at.get_untracked()
                {
                    page.set(fresh.view);
                }
            });
        }
        now
    });
}

/// "Take a reading": the form of whoever may ask a source, else a question to whoever owns one.
#[component]
pub fn TakeReading(
    /// Who looks, and where.
    desk: Desk,
    /// The question to ask instead.
    question: &'static str,
    /// The form; it gets the options of the streams whose source may be asked.
    form: fn(ViewFn) -> AnyView,
) -> impl IntoView {
    let mine = Memo::new(move |_| {
        let streams = desk.streams.get();
        streams.into_iter().filter(|(key, _)| desk.asks_stream(key)).collect::<Vec<_>>()
    });
    let may_ask = Memo::new(move |_| mine.with(|mine| !mine.is_empty()));
    view! {
        <Show when=move || !desk.reads_only.get()>
            <section class="sect take">
                <h3>"Take a reading"</h3>
                <Show when=move || may_ask.get() fallback=move || view! { <AskStream desk question name="ask-reading"/> }>
                    {form(ViewFn::from(stream_options(mine)))}
                </Show>
            </section>
        </Show>
    }
}

/// A question that is written already, to a stream that is chosen.
#[component]
pub fn AskStream(
    /// Who asks, and where.
    desk: Desk,
    /// The question.
    #[prop(into)]
    question: String,
    /// Tells the form apart from the page's others.
    #[prop(into)]
    name: String,
    /// The window it is about.
    #[prop(optional_no_strip)]
    window: Option<Window>,
) -> impl IntoView {
    let ask = Sending::to::<AskQuestion>();
    let asked = move || ask.made().map(|id| format!("Asked as {id}."));
    let window = window.map(|window| {
        view! {
            <input type="hidden" name="from" value=window.start.rfc3339()/>
            <input type="hidden" name="to" value=window.end.rfc3339()/>
        }
    });
    view! {
        <CommandForm action=ask name=name answers_here=true>
            {window}
            <div class="fact">
                <select name="stream" aria-label="Stream">{stream_options(desk.streams)}</select>
                <input type="text" name="text" required autocomplete="off" value=question aria-label="Question"/>
                <button type="submit">"Ask"</button>
            </div>
            <p class="meta saved" role="status">{asked}</p>
        </CommandForm>
    }
}
