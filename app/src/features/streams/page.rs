//! The stream page. The query, the expanded result and the record's filter and page are all in its URL.

use super::access::{QueryAccess, render_access};
use super::explorer::{Explorer, has_explorer};
use super::header::StreamHeader;
use super::record::{FILTER_PARAM, PAGE_PARAM, StreamRecord};
use super::restriction::{follow_restriction, render_restriction};
use super::shown_query::{ShownQuery, render_difference};
use super::together::render_together;
use crate::api::explore::{ScopeOffer, read_scope_offer};
use crate::api::read::read_paste;
use crate::api::restrictions::read_restriction;
use crate::api::streams::{StreamData, StreamSelection, name_filter, parse_filter, read_workspace};
use crate::api::tools::read_tool_form;
use crate::features::code::links::{CodeLinks, StreamPageLinks};
use crate::features::evidence::card::ResultCard;
use crate::features::evidence::result::{PreloadedResults, ResultMap, preload_result};
use crate::features::findings::quick_form::{CurrentQuestion, is_unanswered};
use crate::features::logs::{PreloadedLines, lists_lines};
use crate::features::query::added::{AddedQueries, parse_results};
use crate::features::query::editor::{NamedWindows, QueryEditor};
use crate::features::query::examples::{Examples, OffersExamples, run_in_editor};
use crate::features::query::paste::{Pasted, extract_query, fits_source};
use crate::features::query::purpose::Purpose;
use crate::features::query::requested::LinkedRun;
use crate::features::query::rerun::Reruns;
use crate::features::query::tool_editor::{AS_TEXT_PARAM, LoadedToolForm, ToolEditor};
use crate::features::query::warnings::PreloadedWarnings;
use crate::layout::frame::{Tab, in_frame};
use crate::live::Live;
use crate::ui::as_of::{NotYet, fetched_time};
use crate::ui::page::{PageContext, use_slug};
use crate::ui::query_fields::{Draft, Fields};
use crate::ui::query_string::find_param;
use crate::ui::reactive::{For, effect, resource};
use crate::ui::stream_context::StreamContext;
use evidence::query::Query;
use evidence::time::Micros;
use ledger::id::{EvidenceId, QuestionId, Slug, StreamKey};
use leptos::prelude::*;
use leptos_router::NavigateOptions;
use leptos_router::hooks::{use_location, use_navigate, use_params_map, use_query_map};
use leptos_router::location::Url;
use leptos_router::params::ParamsMap;
use serde::{Deserialize, Serialize};
use service_types::error::ApiError;
use service_types::records::{Frame, Page, ParsedPaste, SourceDescription};
use service_types::restrictions::SourceRestriction;
use service_types::tools::ToolForm;
use views::evidence::EvidenceBody;
use views::question::QuestionRow;
use views::stream::StreamCard;
use views::workspace::Workspace;

#[component]
pub fn StreamPageView() -> impl IntoView {
    let (slug, params) = (use_slug(), use_params_map());
    let stream = Memo::new(move |_| StreamKey(params.read().get("stream").unwrap_or_default()));
    // The router keeps this component from one stream to the next. Each stream gets a new page, or
    // the previous one would stay in use under the new URL until every earlier request had ended.
    move || {
        let (slug, stream) = (slug.get(), stream.get());
        untrack(|| open_stream(slug, stream))
    }
}

fn open_stream(slug: Slug, stream: StreamKey) -> AnyView {
    let (query, search) = (use_query_map(), use_location().search);
    let tab = Tab::Stream(stream.clone());
    // The query string is untracked, because reloading would discard unsent input.
    let page = resource(
        move || (slug.clone(), stream.clone()),
        move |(slug, stream)| {
            load(slug, stream, query.get_untracked(), search.get_untracked(), fetched_time(query))
        },
    );
    in_frame(page, move || tab.clone(), render).into_any()
}

#[derive(Clone, Serialize, Deserialize)]
struct Loaded {
    data: StreamData,
    examples: Vec<Query>,
    paste: Option<ParsedPaste>,
    results: ResultMap,
    warnings: PreloadedWarnings,
    lines: PreloadedLines,
    restriction: SourceRestriction,
    tool_form: Option<ToolForm>,
    scope: ScopeOffer,
}

async fn load(
    slug: Slug,
    stream: StreamKey,
    query: ParamsMap,
    search: String,
    at: Option<Micros>,
) -> Result<Page<Loaded>, ApiError> {
    let StreamSelection { stream, filter, entries, evidence } = parse_selection(stream, &query);
    let list = Some(name_filter(filter));
    let Page { frame, view: (data, examples) } =
        read_workspace(slug.clone(), stream, list, entries, evidence, at).await?;
    let paste = match find_param(&search, "paste").filter(|text| !text.trim().is_empty()) {
        Some(text) => read_paste(Some(slug.clone()), text).await.ok(),
        None => None,
    };
    let expanded = data.expanded.as_ref().map(|(record, _)| record);
    let results = preload_result(&slug, expanded).await;
    let warnings = PreloadedWarnings::load(&slug, expanded).await;
    let lines = PreloadedLines::load(&slug, expanded, at).await;
    let call = match expanded.filter(|_| evidence.is_some()).map(|record| &record.body) {
        Some(EvidenceBody::Run(run)) => Some(run.query.ask.entered_text().into_owned()),
        _ => find_param(&search, "text"),
    };
    let tool_form = preload_tool_form(&frame, &data.workspace.card, call.unwrap_or_default()).await;
    let scope = preload_scope_offer(&frame, &data.workspace.card).await.unwrap_or_default();
    let restriction = read_restriction(slug, data.workspace.card.key.clone()).await?;
    Ok(Page {
        frame,
        view: Loaded {
            data,
            examples,
            paste,
            results,
            warnings,
            lines,
            restriction,
            tool_form,
            scope,
        },
    })
}

/// `None` unless the user may query the stream and its source has tools.
async fn preload_tool_form(frame: &Frame, card: &StreamCard, text: String) -> Option<ToolForm> {
    let source = frame.sources.iter().find(|source| Some(&source.name) == card.source.as_ref())?;
    if !source.descriptor().has_tools() || !frame.header.me.asks.contains(&card.key) {
        return None;
    }
    read_tool_form(frame.slug.clone(), card.key.clone(), text).await.ok()
}

/// `None` unless the stream has a live source of logs.
async fn preload_scope_offer(frame: &Frame, card: &StreamCard) -> Option<ScopeOffer> {
    let source = frame.sources.iter().find(|source| Some(&source.name) == card.source.as_ref())?;
    if !has_explorer(source, &[]) {
        return None;
    }
    read_scope_offer(frame.slug.clone(), card.key.clone()).await.ok()
}

fn parse_selection(stream: StreamKey, query: &ParamsMap) -> StreamSelection {
    let evidence = query.get_str("e").and_then(|id| id.parse().ok());
    let filter = query.get_str(FILTER_PARAM).and_then(parse_filter).unwrap_or_default();
    let entries = query.get_str(PAGE_PARAM).and_then(|number| number.parse().ok());
    StreamSelection { stream, filter, entries, evidence }
}

fn render(page: PageContext, loaded: Loaded) -> AnyView {
    let Loaded { data, examples, paste, results, warnings, lines, restriction, tool_form, scope } =
        loaded;
    let initial = data.workspace.card.clone();
    let code_links = CodeLinks::new(page, initial.key.clone());
    let (data, selected) = follow_stream(page, data, code_links, AddedQueries::provide());
    let workspace = Memo::new(move |_| data.read().workspace.clone());
    let card = Memo::new(move |_| workspace.read().card.clone());
    let chips = Memo::new(move |_| workspace.read().chips.clone());
    let context = StreamContext::new(page, initial.key.clone(), chips.into());
    let (question, purpose) = follow_linked_question(workspace);
    let linked_run = LinkedRun::provide();
    provide_context(context);
    provide_context(StreamPageLinks(code_links));
    provide_context(Pasted(paste));
    provide_context(warnings);
    provide_context(lines);
    provide_context(LoadedToolForm::new(tool_form));
    provide_context(PreloadedResults(StoredValue::new(results)));
    provide_context(CurrentQuestion(Memo::new(move |_| purpose.current())));

    let source = initial.source.and_then(|name| context.describe_source(&name)).map(|first| {
        Memo::new(move |_| context.describe_source(&first.name).unwrap_or_else(|| first.clone()))
    });
    let restriction = source.map(|source| {
        let restriction = follow_restriction(page, initial.key.clone(), source, restriction);
        Reruns::provide(data, source, restriction);
        render_restriction(page, initial.key.clone(), source, restriction)
    });
    let access = Memo::new(move |_| QueryAccess::of(&context.me.read(), &card.read()));
    let can_write = Memo::new(move |_| page.can_write());
    let windows = Signal::derive(move || NamedWindows {
        incident: None,
        question: question.read().as_ref().and_then(|row| row.window),
    });
    let explorer =
        source.filter(|source| has_explorer(&source.read_untracked(), &examples)).map(|source| {
            let is_recording = source.read_untracked().recording;
            Explorer::new(page, data, is_recording, purpose, linked_run, scope)
        });
    provide_context(OffersExamples(Memo::new(move |_| {
        OffersExamples::is_needed(data.read().expanded.as_ref().map(|(record, _)| record))
    })));
    let editor = move || match (access.get(), source) {
        (QueryAccess::Runs, Some(source)) if can_write.get() => match explorer {
            Some(explorer) if explorer.is_chosen.get() => {
                untrack(|| explorer.render_bar(source, windows, examples.clone()))
            }
            _ => view! { <Editor data source purpose windows explorer examples=examples.clone()/> }
                .into_any(),
        },
        (access, _) => (move || render_access(page, &access, &card.read())).into_any(),
    };
    let expanded = Memo::new(move |_| {
        if linked_run.is_awaited() { None } else { Some(data.read().expanded.as_ref()?.0.id) }
    });
    let search = use_location().search;
    let together = Memo::new(move |_| {
        let results = parse_results(&search.read());
        let lead = selected.get().filter(|_| !linked_run.is_awaited())?;
        results.contains(&Some(lead)).then_some((lead, results))
    });
    let alone = move || expanded.get().filter(|_| together.read().is_none());
    let shows_lines = Memo::new(move |_| {
        data.read().expanded.as_ref().is_some_and(|(record, _)| lists_lines(record))
    });
    let absent =
        Signal::derive(move || page.streams.read().iter().all(|(key, _)| *key != initial.key));
    view! {
        <NotYet what=format!("The stream {}", initial.name) absent/>
        <main id="main" class="page stack" tabindex="-1">
            <StreamHeader page card source shows_lines/>
            <div class="stack">
                {restriction}
                <div class="stack console">
                    {editor}
                    <p class="meta" hidden=move || !linked_run.is_awaited()>"Running the query…"</p>
                    <For each=move || together.get() key=|shown| shown.clone() let:shown>
                        {render_together(page, shown.0, shown.1)}
                    </For>
                    <For each=alone key=|id| *id let:id>
                        {render_expanded(id, data, selected)}
                    </For>
                </div>
                <StreamRecord page data expanded selected/>
            </div>
        </main>
    }
    .into_any()
}

/// Returns the live stream, and the selected result. Without a selection the latest is expanded.
fn follow_stream(
    page: PageContext,
    initial: StreamData,
    code_links: CodeLinks,
    added: AddedQueries,
) -> (Memo<StreamData>, RwSignal<Option<EvidenceId>>) {
    let (live, query) = (use_context::<Live>().unwrap_or_default(), use_query_map());
    let key = initial.workspace.card.key.clone();
    let selection = Memo::new(move |_| parse_selection(key.clone(), &query.read()));
    let search = use_location().search;
    let linked = Memo::new(move |_| {
        let lead = parse_results(&search.read()).into_iter().flatten().next();
        selection.read().evidence.or(lead)
    });
    let selected = RwSignal::new(linked.get_untracked());
    let (slug, viewer) = (page.slug(), page.me());
    let data = Memo::new(move |previous: Option<&StreamData>| {
        let selection = StreamSelection { evidence: selected.get(), ..selection.get() };
        let current = live.with_displayed(|incident| {
            let incident = incident.filter(|incident| incident.slug == slug)?;
            StreamData::build(&incident.state, &incident.names, &viewer, &selection)
        });
        current.unwrap_or_else(|| previous.unwrap_or(&initial).clone())
    });
    let latest_own = Memo::new(move |_| data.read().workspace.latest_own);
    for (changed, is_new_result) in [(linked, false), (latest_own, true)] {
        let select = move |id: &Option<EvidenceId>, _: Option<&Option<EvidenceId>>, _| {
            // A link in a listing opens its result in the drawer, so the listing stays.
            if !(is_new_result && id.is_some_and(|id| code_links.has_started(id))) {
                selected.set(if is_new_result { id.map(|id| added.find_lead(id)) } else { *id });
            }
        };
        Effect::watch(move || changed.get(), select, false);
    }
    (data, selected)
}

/// The question whose link opened the page. A run takes it out of the URL, so that a reload starts
/// without it; the form goes on offering it until it is answered.
fn follow_linked_question(workspace: Memo<Workspace>) -> (Memo<Option<QuestionRow>>, Purpose) {
    let query = use_query_map();
    let linked = Memo::new(move |_| query.read().get_str("q")?.parse::<QuestionId>().ok());
    let last_linked = Memo::new(move |previous: Option<&Option<QuestionId>>| {
        linked.get().or(previous.copied().flatten())
    });
    let question = Memo::new(move |_| {
        let id = last_linked.get()?;
        let workspace = workspace.read();
        let answered = if linked.get().is_some() { workspace.resolved.as_slice() } else { &[] };
        let mut rows = workspace.card.open.iter().chain(answered);
        rows.find(|row| row.id == id && !row.is_closed()).cloned()
    });
    let purpose = Purpose::new(Memo::new(move |_| Some(question.read().as_ref()?.id)).into());
    effect(move |_| {
        if linked.get().is_some() {
            purpose.restart();
        }
    });
    // A dispute reopens the question, and its next answer may need a quite different query.
    let needs_answer = Memo::new(move |_| question.read().as_ref().is_some_and(is_unanswered));
    effect(move |_| {
        if needs_answer.get() {
            purpose.restart();
        }
    });
    (question, purpose)
}

fn render_expanded(
    id: EvidenceId,
    data: Memo<StreamData>,
    selected: RwSignal<Option<EvidenceId>>,
) -> Option<AnyView> {
    let initial = data.read_untracked().expanded.clone()?;
    let current = Memo::new(move |previous| {
        let current = data.read().expanded.clone().filter(|(record, _)| record.id == id);
        current.unwrap_or_else(|| previous.unwrap_or(&initial).clone())
    });
    let record = Memo::new(move |_| current.read().0.clone());
    let title = Memo::new(move |_| current.read().1.clone());
    let links = Signal::derive(move || data.read().links.clone());
    // Someone else's next result must not replace the one being worked on.
    let keep = move |_| {
        if selected.get_untracked().is_none() {
            selected.set(Some(id));
        }
    };
    let reruns = use_context::<Reruns>();
    let typed = move || reruns?.typed_text();
    let card =
        view! { <div data-query=typed on:focusin=keep><ResultCard record title links/></div> };
    Some(card.into_any())
}

/// Connects the query editor to the URL.
#[component]
fn Editor(
    data: Memo<StreamData>,
    source: Memo<SourceDescription>,
    purpose: Purpose,
    windows: Signal<NamedWindows>,
    /// Set if the source also has the log explorer.
    explorer: Option<Explorer>,
    examples: Vec<Query>,
) -> impl IntoView {
    let (search, navigate) = (use_location().search, use_navigate());
    let descriptor = source.read_untracked().descriptor().clone();
    let has_tools = descriptor.has_tools();
    let linked = Memo::new(move |_| {
        Fields::from_params(|name| find_param(&search.get(), name)).for_source(&descriptor)
    });
    let pasted = use_context::<Pasted>().and_then(|pasted| {
        let found = extract_query(pasted.0.as_ref()?)?;
        fits_source(found, &source.read_untracked()).then(|| Fields::of(found.0))
    });
    // A recording answers only its own queries, so start with one of them. Above a result, it would
    // be taken for that result's query.
    let needs_example = linked.read_untracked().text.is_empty()
        && use_context::<OffersExamples>().is_some_and(|offers| offers.0.get_untracked());
    let example = examples.first().filter(|_| needs_example).map(Fields::of);
    let last_used = explorer
        .and_then(Explorer::last_editor_fields)
        .filter(|_| find_param(&search.get_untracked(), "language").is_none());
    let shown = ShownQuery::follow(data, source);
    // A link that prepares a query, or that asks a question, starts from its own fields.
    let is_prepared = ["text", "language", "from", "q"]
        .into_iter()
        .any(|name| find_param(&search.read_untracked(), name).is_some());
    let (chosen, latest) = match shown.get_untracked() {
        Some(shown) if shown.is_chosen => (Some(shown.into_fields()), None),
        shown => (None, shown.filter(|_| !is_prepared).map(ShownQuery::into_fields)),
    };
    let first = pasted.or(example).or(chosen).or(last_used).or(latest);
    let draft = Draft::new(first.unwrap_or_else(|| linked.get_untracked()));
    let sent = StoredValue::new(Fields::default());
    let sent_text = StoredValue::new(String::new());
    let tool_form = expect_context::<LoadedToolForm>();
    let (slug, context) = (expect_context::<Slug>(), expect_context::<StreamContext>());
    let own_slug = slug.clone();
    let follow_result = move |shown: &Option<ShownQuery>, previous: Option<&Option<_>>, _| {
        let previous = previous.and_then(Option::as_ref);
        let put = |shown: &ShownQuery| shown.put(draft, previous, &sent_text.get_value());
        if shown.as_ref().is_some_and(put) && has_tools {
            tool_form.load(own_slug.clone(), context, draft.text.get_untracked());
        }
    };
    Effect::watch(move || shown.get(), follow_result, false);
    let follow_link = move |fields: &Fields, _: Option<&Fields>, _| {
        let is_own_navigation = *fields == std::mem::take(&mut *sent.write_value());
        if !fields.text.is_empty() && !is_own_navigation {
            draft.put(fields.clone());
            if has_tools {
                tool_form.load(slug.clone(), context, fields.text.clone());
            }
        }
    };
    Effect::watch(move || linked.get(), follow_link, false);
    let added = expect_context::<AddedQueries>();
    let on_sent = Callback::new(move |fields: Fields| {
        let search = search.get_untracked();
        let kept = [FILTER_PARAM, AS_TEXT_PARAM].map(|name| {
            find_param(&search, name).map(|value| format!("&{name}={}", Url::escape(&value)))
        });
        let mut url = fields.to_url(None) + &added.write_params();
        url.extend(kept.into_iter().flatten());
        sent_text.set_value(fields.text.clone());
        sent.set_value(fields);
        let options = NavigateOptions { replace: true, scroll: false, ..Default::default() };
        navigate(&url, options);
    });
    if has_tools {
        return view! { <ToolEditor source draft purpose windows on_sent/> }.into_any();
    }
    let on_run = Callback::new(move |query: Query| run_in_editor(draft, &query));
    let shown_text = Signal::derive(move || Some(shown.get()?.into_fields().text));
    let on_use = Callback::new(move |()| {
        if let Some(shown) = shown.get_untracked() {
            draft.put(shown.into_fields());
        }
    });
    view! {
        <QueryEditor source draft purpose windows on_sent>
            {explorer.map(|_| Explorer::render_link())}
        </QueryEditor>
        <Examples queries=examples on_run/>
        {render_difference(shown_text, draft.text, on_use)}
    }
    .into_any()
}
