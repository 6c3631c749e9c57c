//! The running note: passes, newest first; paragraphs and findings where they were said, with what speaks against them beside them.

use crate::api::document::EndPass;
use crate::api::write::{StartPass, WriteParagraph};
use crate::features::findings::retract::{AffirmForm, lost_words};
use crate::features::note::paragraph::{EditParagraph, InConflict};
use crate::layout::frame::PageContext;
use crate::live::Live;
use crate::ui::chip::{Chip, chip_list};
use crate::ui::draft::DraftArea;
use crate::ui::form::{CommandForm, times_carried_out};
use crate::ui::prose::{InlineProse, Prose};
use crate::ui::raw_text::TextArea;
use crate::ui::submission::Sending;
use crate::ui::time::{Form, TimeOf};
use crate::{format, ui::chip::id_class};
use evidence::time::Micros;
use ledger::event::Role;
use ledger::id::{AnyId, ParagraphId};
use ledger::post_mortem::PassDraft;
use ledger::text::Prose as Text;
use ledger::view::chip::{Chips, ItemStatus};
use ledger::view::note::{Author, NoteEntry, NoteView, PassView};
use ledger::view::parts::{RetractionSummary, RetractionWarning};
use ledger::view::room::WarRoom;
use leptos::either::Either;
use leptos::prelude::*;
use leptos_router::hooks::use_query_map;

/// The note.
#[component]
pub fn Note(
    /// The page.
    page: PageContext,
    /// The war room.
    room: Memo<WarRoom>,
) -> impl IntoView {
    let note = Memo::new(move |_| room.with(|room| room.note.clone()));
    let chips = Signal::from(Memo::new(move |_| note.with(|note| note.chips.clone())));
    let may_write = may_write(page);
    let draft = Memo::new(move |_| room.with(|room| room.draft.clone()));
    let older = Memo::new(move |_| note.with(|note| note.older));
    view! {
        <section id="note" aria-labelledby="h-note">
            <h2 class="colhead" id="h-note">
                <span>"Running note"</span>
                <span class="meta">"newest pass first " <span class="legend">"† fallen ‡ cites a fallen claim × refuted"</span></span>
            </h2>
            <Show when=move || may_write.get()>
                <Composer page note draft/>
            </Show>
            {move || {
                note.with(|note| note.passes.iter().all(|pass| pass.entries.is_empty()))
                    .then(|| {
                        view! {
                            <div class="empty">
                                <p>
                                    "Nothing is written yet. Findings appear here by themselves. Write what is believed above, and cite with an id: F-12, E-26."
                                </p>
                            </div>
                        }
                    })
            }}
            <For each=move || note.with(pass_numbers) key=|number| *number let:number>
                <Pass page note number chips may_write/>
            </For>
            <Show when=move || { older.get() > 0 }>
                <p class="meta">
                    {move || if older.get() == 1 { "1 older entry stands ".to_owned() } else { format!("{} older entries stand ", older.get()) }}
                    <a href=format!("/i/{}/post-mortem#pm-what-happened", page.slug())>"in the post-mortem, which has the whole note"</a>
                </p>
            </Show>
        </section>
    }
}

/// Whether the one who looks may write claims and paragraphs here.
pub fn may_write(page: PageContext) -> Memo<bool> {
    Memo::new(move |_| {
        page.header.with(|header| {
            !header.read_only && header.closed.is_none() && header.me.role != Some(Role::Reader)
        })
    })
}

fn pass_numbers(note: &NoteView) -> Vec<u32> {
    note.passes.iter().map(|pass| pass.number).collect()
}

#[component]
fn Pass(
    page: PageContext,
    note: Memo<NoteView>,
    number: u32,
    chips: Signal<Chips>,
    may_write: Memo<bool>,
) -> impl IntoView {
    // A pass that went keeps its last view until the list has dropped it.
    let pass = Memo::new(move |before: Option<&PassView>| {
        note.with(|note| note.passes.iter().find(|pass| pass.number == number).cloned())
            .or_else(|| before.cloned())
            .unwrap_or_else(|| PassView {
                number,
                title: String::new(),
                started: None,
                ended: None,
                entries: Vec::new(),
            })
    });
    let heading = move || {
        pass.with(|pass| match pass.number {
            0 => "Before the first pass".to_owned(),
            number => format!("Pass {number}. {}", pass.title),
        })
    };
    let past = use_context::<Live>().unwrap_or_default().past;
    view! {
        <h3 class="pass">
            <span>{heading}</span>
            <span class="meta">{move || pass.with(|pass| pass.started).map(|at| view! { <TimeOf at form=Form::Short/> })}</span>
        </h3>
        {move || pass.with(|pass| pass.ended.clone()).map(|ended| ended_view(ended, chips))}
        <For each=move || pass.with(|pass| rows(pass, past.is_on())) key=|row| *row let:row>
            <Entry page pass row chips may_write/>
        </For>
    }
}

/// What a row of the note is bound to.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Row {
    /// An entry, whatever becomes of it: what somebody writes into its forms stays with it.
    Entry(AnyId),
    /// A place in the pass. In the past nothing is written, and a move through it is quicker where rows are changed than where they are made.
    Place(usize),
}

fn rows(pass: &PassView, past: bool) -> Vec<Row> {
    let row = |(place, entry): (usize, &NoteEntry)| {
        if past { Row::Place(place) } else { Row::Entry(entry.id) }
    };
    pass.entries.iter().enumerate().map(row).collect()
}

/// What the room took from a pass.
fn ended_view((at, texts): (Micros, [Text; 3]), chips: Signal<Chips>) -> impl IntoView {
    let parts =
        ["Believed", "Fell", "Next"].into_iter().zip(texts).filter(|(_, text)| !text.0.is_empty());
    let parts =
        parts.map(|(name, text)| view! { <h4>{name}</h4> <Prose text chips/> }).collect_view();
    view! { <div class="hold flat"><p class="meta">"Ended " <TimeOf at form=Form::Short/></p> {parts}</div> }
}

#[component]
fn Entry(
    page: PageContext,
    pass: Memo<PassView>,
    row: Row,
    chips: Signal<Chips>,
    may_write: Memo<bool>,
) -> impl IntoView {
    let found = move |pass: &PassView| match row {
        Row::Entry(id) => pass.entries.iter().find(|entry| entry.id == id).cloned(),
        Row::Place(place) => pass.entries.get(place).cloned(),
    };
    let entry = Memo::new(move |before: Option<&Option<NoteEntry>>| {
        pass.with(found).or_else(|| before.cloned().flatten())
    });
    let entry: Signal<Option<NoteEntry>> = entry.into();
    let past = use_context::<Live>().unwrap_or_default().past;
    let said = move || {
        entry.get().map(|entry| {
            let standing = match (&entry.fallen, &entry.marked) {
                (Some(_), _) => ItemStatus::Fallen,
                (None, Some(_)) => ItemStatus::CitesFallen,
                (None, None) => ItemStatus::Stands,
            };
            let voice = match &entry.voice {
                Author::Stream(stream) => stream.name.clone(),
                Author::Person(person) => person.name.clone(),
            };
            let text = entry.text.clone();
            let fallen = entry.fallen.is_some();
            let own_address = format!("/i/{}/{}", page.slug(), entry.id);
            let versions = (entry.versions > 1).then(|| format!("version {}", entry.versions));
            view! {
                <p class="when">
                    <TimeOf at=entry.at form=Form::Short/>
                    <span>{voice} " "</span>
                    <a class=id_class(entry.id, standing) href=own_address.clone()>
                        {entry.id.to_string()}
                    </a>
                </p>
                <div class="said">
                    {if fallen {
                        Either::Left(
                            view! {
                                <div class="prose">
                                    <p>
                                        <s>
                                            <InlineProse text chips/>
                                        </s>
                                        <span class="vh">" retracted"</span>
                                    </p>
                                </div>
                            },
                        )
                    } else {
                        Either::Right(view! { <Prose text chips/> })
                    }}
                    {versions.map(|versions| view! { <a class="meta" href=own_address.clone()>{versions}</a> })}
                </div>
                {entry.fallen.map(|beside| view! { <FallenBeside beside chips/> })}
                {entry.marked.map(|marked| view! { <MarkedBeside id=entry.id marked chips may_write/> })}
                {(!entry.sharpened.is_empty())
                    .then(|| {
                        view! {
                            <aside class="beside mark" aria-label="Read more sharply since">
                                <p>
                                    {chip_list(entry.sharpened, chips)}
                                    "was amended after this was written."
                                </p>
                            </aside>
                        }
                    })}
            }
        })
    };
    let conflict = Memo::new(move |_| {
        entry.with(|entry| entry.as_ref().is_some_and(|entry| entry.conflict.len() > 1))
    });
    // Nothing is revised in the past but a conflict, which stands there as it stood.
    let revised = Memo::new(move |_| {
        let id = entry.with(|entry| entry.as_ref().map(|entry| entry.id))?;
        let AnyId::ParagraphId(paragraph) = id else { return None };
        (!past.is_on() || conflict.get()).then_some(paragraph)
    });
    let id = move || entry.with(|entry| entry.as_ref().map(|entry| entry.id.to_string()));
    view! {
        <article class="entry" id=id>
            {said}
            {move || revised.get().map(|paragraph| view! { <Revise page paragraph entry conflict chips may_write/> })}
        </article>
    }
}

/// What can be done to a paragraph: edited, or made one again.
#[component]
fn Revise(
    page: PageContext,
    paragraph: ParagraphId,
    entry: Signal<Option<NoteEntry>>,
    conflict: Memo<bool>,
    chips: Signal<Chips>,
    may_write: Memo<bool>,
) -> impl IntoView {
    let query = use_query_map();
    let edit_address = format!("?edit={paragraph}#{paragraph}");
    let editing = Memo::new(move |_| {
        query.with(|query| query.get_str("edit").is_some_and(|edit| edit == paragraph.to_string()))
    });
    view! {
        <div class="revise">
            <Show when=move || may_write.get() && !editing.get() && !conflict.get()>
                <a class="meta" href=edit_address.clone()>
                    "Edit"
                </a>
            </Show>
            <Show when=move || may_write.get() && editing.get()>
                <EditParagraph page paragraph entry/>
            </Show>
            <Show when=move || conflict.get()>
                <InConflict page paragraph entry chips may_write/>
            </Show>
        </div>
    }
}

/// The retraction beside what fell.
#[component]
pub fn FallenBeside(
    /// The retraction.
    beside: RetractionSummary,
    /// What ids open into.
    chips: Signal<Chips>,
) -> impl IntoView {
    view! {
        <aside class="beside" aria-label=format!("Retraction {}", beside.retraction)>
            <p>
                <Chip id=beside.retraction chips/>
                " "
                <b>"fell " <TimeOf at=beside.at form=Form::Short/> ", after " {format::span(beside.stood_us)}</b>
            </p>
            <p>
                <InlineProse text=beside.why chips/>
                " "
                {chip_list(beside.killed_by, chips)}
            </p>
        </aside>
    }
}

/// What rests on a fallen claim says so.
#[component]
pub fn MarkedBeside(
    /// What is marked.
    id: AnyId,
    /// The falls below it.
    marked: RetractionWarning,
    /// What ids open into.
    chips: Signal<Chips>,
    /// Whether the one who looks may stand by it.
    may_write: Memo<bool>,
) -> impl IntoView {
    let lost = lost_words(&marked);
    let falls = marked.falls.into_iter().map(|fall| {
        view! {
            <p>
                <Chip id=fall.claim chips/>
                " fell at "
                <TimeOf at=fall.at form=Form::Short/>
                " "
                <Chip id=fall.retraction chips/>
                {fall.through.map(|through| view! { ", cited through " <Chip id=through chips/> })}
            </p>
        }
    });
    view! {
        <aside class="beside mark" aria-label="This cites a fallen claim">
            <p>
                <b>"Cites a fallen claim ‡"</b>
                {lost.map(|lost| format!(" {lost}"))}
            </p>
            {falls.collect_view()}
            <Show when=move || may_write.get()>
                <AffirmForm claims=vec![id]/>
            </Show>
        </aside>
    }
}

/// Where the next paragraph is written.
#[component]
fn Composer(
    page: PageContext,
    note: Memo<NoteView>,
    draft: Memo<Option<PassDraft>>,
) -> impl IntoView {
    let write = Sending::to::<WriteParagraph>();
    let (start, end) = (Sending::to::<StartPass>(), Sending::to::<EndPass>());
    let drafted = move || draft.with(|draft| draft.clone().unwrap_or_default());
    let saved = times_carried_out(write);
    let current = move || note.with(|note| note.passes.first().map_or(0, |pass| pass.number));
    let coordinates = Memo::new(move |_| page.header.with(|header| header.me.coordinates));
    view! {
        <div class="composer" role="group" aria-label="Add to the note">
            <p class="when meta">
                "now" <br/> {move || match current() {
                    0 => "no pass yet".to_owned(),
                    pass => format!("pass {pass}"),
                }}
            </p>
            <div>
                <CommandForm action=write name="paragraph">
                    <DraftArea
                        name="text"
                        key=format!("{}:paragraph", page.slug())
                        label="New paragraph"
                        placeholder="Write what is believed, cite with an id: F-12, E-26"
                        shortcut="n"
                        id="note-text"
                        saved
                    />
                    <div class="tools">
                        <button type="submit" class="primary">
                            "Add paragraph " <kbd>"Ctrl Enter"</kbd>
                        </button>
                        <span class="meta">"A draft is kept on this device until the server has it."</span>
                    </div>
                </CommandForm>
                <Show when=move || coordinates.get() && draft.with(Option::is_some)>
                    <details class="edit">
                        <summary>"End the pass"</summary>
                        <CommandForm action=end name="end-pass">
                            <p class="meta">"Filled from the record: surviving hypotheses, what fell in this pass, what disagrees and what is open."</p>
                            <label>
                                "What is believed now" <TextArea text={drafted().believed} {..} name="believed" rows="4" required=true prop:value=move || drafted().believed/>
                            </label>
                            <label>
                                "What fell" <TextArea text={drafted().fell} {..} name="fell" rows="3" prop:value=move || drafted().fell/>
                            </label>
                            <label>
                                "What is next" <TextArea text={drafted().next} {..} name="next" rows="4" prop:value=move || drafted().next/>
                            </label>
                            <button type="submit">"End the pass"</button>
                        </CommandForm>
                    </details>
                </Show>
                <Show when=move || coordinates.get()>
                    <details class="edit">
                        <summary>"Start the next pass"</summary>
                        <CommandForm action=start name="pass">
                            <label>"What it is about" <input type="text" name="title" required/></label>
                            <button type="submit">"Start the pass"</button>
                        </CommandForm>
                    </details>
                </Show>
            </div>
        </div>
    }
}
