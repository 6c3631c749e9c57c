//! The queries that **Add query** puts beneath the first. Whenever the first has been sent, they
//! follow it over the same time range.

use super::sending::prepare_sending;
use crate::api::write::RunQuery;
use crate::ui::query_fields::{Draft, Fields};
use crate::ui::query_string::find_param;
use crate::ui::submission::Submission;
use evidence::query::Query;
use evidence::query::variables::is_filled_from;
use ledger::id::{EvidenceId, QuestionId};
use leptos::prelude::*;
use leptos_router::hooks::use_location;
use leptos_router::location::Url;
use service_types::error::ApiError;
use service_types::records::RunStarted;

/// The URL parameters with the texts of the added queries. More than four charts would not be in
/// view together.
const TEXT_PARAMS: [&str; MAX_ADDED] = ["text2", "text3", "text4"];
const MAX_ADDED: usize = 3;
/// The URL parameter that lists the results, as in `E-5,,E-6` if the second query was not sent.
const RESULTS_PARAM: &str = "together";

type Response = Result<RunStarted, ApiError>;

/// The results that a query string shows together, in the order of their queries. A query that was
/// not sent has none.
pub(crate) fn parse_results(search: &str) -> Vec<Option<EvidenceId>> {
    let listed = find_param(search, RESULTS_PARAM).unwrap_or_default();
    let mut results = Vec::new();
    for id in listed.split(',').take(MAX_ADDED + 1).map(|id| id.parse().ok()) {
        if id.is_none() || !results.contains(&id) {
            results.push(id);
        }
    }
    if results.len() > 1 { results } else { Vec::new() }
}

/// The text in a query string from which `sent` was made. It still has Grafana's variables.
pub(crate) fn find_typed_text(search: &str, sent: &Query) -> Option<String> {
    let names = ["text"].into_iter().chain(TEXT_PARAMS);
    names.filter_map(|name| find_param(search, name)).find(|text| is_filled_from(sent, text))
}

/// One run of all the queries.
#[derive(Clone, Default)]
struct Round {
    /// The form as it was when the first query had been sent.
    fields: Fields,
    question: Option<QuestionId>,
    added: Vec<String>,
    /// Starts with the response to the first query.
    responses: Vec<Response>,
}

impl Round {
    fn list_results(&self) -> Vec<Option<EvidenceId>> {
        let find_id = |response: &Response| match response {
            Ok(RunStarted::InLine { evidence, .. }) => Some(*evidence),
            _ => None,
        };
        self.responses.iter().map(find_id).collect()
    }

    fn find_lead(&self) -> Option<EvidenceId> {
        self.list_results().into_iter().flatten().next()
    }

    /// The query to send next. It takes the times that the server resolved for the earlier ones,
    /// because `now` has moved since.
    fn find_next(&self) -> Option<Fields> {
        let text = self.added.get(self.responses.len().checked_sub(1)?)?.clone();
        let resolved = self.responses.iter().find_map(|response| match response {
            Ok(RunStarted::InLine { query, .. }) => Some(Fields::of(query)),
            _ => None,
        });
        Some(Fields { text, ..resolved.unwrap_or_else(|| self.fields.clone()) })
    }
}

/// Provided as context by the stream page.
#[derive(Clone, Copy)]
pub(crate) struct AddedQueries {
    /// Only the first `count` are in the form.
    boxes: [RwSignal<String>; MAX_ADDED],
    count: RwSignal<usize>,
    round: RwSignal<Round>,
    /// The texts in the URL, which are those of the results that are shown.
    linked: Memo<Vec<String>>,
}

impl AddedQueries {
    /// Also provides it as context, and keeps the boxes at the texts in the URL.
    pub(crate) fn provide() -> Self {
        let search = use_location().search;
        let linked = Memo::new(move |_| -> Vec<String> {
            TEXT_PARAMS.iter().filter_map(|name| find_param(&search.read(), name)).collect()
        });
        let added = Self {
            boxes: std::array::from_fn(|_| RwSignal::new(String::new())),
            count: RwSignal::new(0),
            round: RwSignal::new(Round::default()),
            linked,
        };
        added.put(&linked.get_untracked());
        let follow_link = move |texts: &Vec<String>, _: Option<&Vec<String>>, _| {
            // After a run, the URL only catches up with the boxes.
            if texts.is_empty() || added.round.read_untracked().added != *texts {
                added.round.set(Round::default());
                added.put(texts);
            }
        };
        Effect::watch(move || linked.get(), follow_link, false);
        provide_context(added);
        added
    }

    pub(super) fn list_boxes(self) -> Vec<RwSignal<String>> {
        self.boxes.into_iter().take(self.count.get()).collect()
    }

    pub(super) fn is_full(self) -> bool {
        self.count.get() == MAX_ADDED
    }

    pub(super) fn add(self) {
        let mut texts = self.read_texts();
        texts.push(String::new());
        self.put(&texts);
    }

    pub(super) fn remove(self, index: usize) {
        let others = self.read_texts().into_iter().enumerate().filter(|(own, _)| *own != index);
        self.put(&others.map(|(_, text)| text).collect::<Vec<_>>());
        // The refusals would now be beside the wrong boxes.
        self.round.set(Round::default());
    }

    fn read_texts(self) -> Vec<String> {
        untrack(|| self.list_boxes().iter().map(Get::get).collect())
    }

    fn put(self, texts: &[String]) {
        for (text_box, text) in self.boxes.iter().zip(texts) {
            text_box.set(text.clone());
        }
        self.count.set(texts.len().min(MAX_ADDED));
    }

    /// Whether a run has more than the first query to send.
    pub(crate) fn has_queries(self) -> bool {
        self.read_texts().iter().any(|text| !text.trim().is_empty())
    }

    /// Whether the boxes differ from the added queries whose results are shown.
    pub(super) fn is_edited(self) -> bool {
        let texts = self.read_texts().into_iter().filter(|text| !text.trim().is_empty());
        !texts.eq(self.linked.get_untracked())
    }

    /// The response to an added query. An error that the first query also got, such as a wrong time
    /// range, is shown only there.
    pub(super) fn find_response(self, index: usize) -> Option<Response> {
        let round = self.round.read();
        let response = round.responses.get(index + 1)?;
        let is_repeated = response.is_err() && round.responses.first() == Some(response);
        (!is_repeated).then(|| response.clone())
    }

    /// The result to select when the user's new result `id` arrives. The results of one run are
    /// selected through the first of them.
    pub(crate) fn find_lead(self, id: EvidenceId) -> EvidenceId {
        let round = self.round.read_untracked();
        let is_of_round = round.find_next().is_some() || round.list_results().contains(&Some(id));
        round.find_lead().filter(|_| is_of_round).unwrap_or(id)
    }

    /// What the URL needs to show the last run again, with a leading `&`. It is empty after a single
    /// query.
    pub(crate) fn write_params(self) -> String {
        if !self.has_queries() {
            return String::new();
        }
        let round = self.round.read_untracked();
        let texts = TEXT_PARAMS.iter().zip(&round.added);
        let mut params: Vec<_> =
            texts.map(|(name, text)| format!("&{name}={}", Url::escape(text))).collect();
        if round.find_lead().is_some() {
            let ids: Vec<_> = (round.list_results().into_iter())
                .map(|id| id.map(|id| id.to_string()).unwrap_or_default())
                .collect();
            params.push(format!("&{RESULTS_PARAM}={}", ids.join(",")));
        }
        params.concat()
    }

    /// Sends the added queries one by one after each response to `first`, and then calls `on_sent`.
    /// It does not call `on_sent` for a single query.
    pub(super) fn send_after(
        self,
        first: Submission<RunStarted>,
        draft: Draft,
        question: Signal<Option<QuestionId>>,
        on_sent: Callback<Fields>,
    ) {
        let run = Submission::to::<RunQuery>();
        let send = prepare_sending(run, "added");
        let proceed = move |response: Option<Response>| {
            self.round.update(|round| round.responses.extend(response));
            let round = self.round.get_untracked();
            match round.find_next() {
                Some(fields) => send.run((fields, round.question)),
                None if round.responses.iter().any(Result::is_ok) => on_sent.run(round.fields),
                None => {}
            }
        };
        let start = move || {
            run.cancel();
            let mut added = self.read_texts();
            added.retain(|text| !text.trim().is_empty());
            self.put(&added);
            if added.is_empty() {
                return self.round.set(Round::default());
            }
            let (fields, question) = (draft.fields(), question.get());
            self.round.set(Round { fields, question, added, responses: Vec::new() });
            proceed(first.value.get());
        };
        let resume = move || {
            // Removing a box or following a link ends the round.
            if self.round.with(|round| round.find_next().is_some()) {
                proceed(run.value.get());
            }
        };
        Effect::watch(move || first.version.get(), move |_, _, _| untrack(start), false);
        Effect::watch(move || run.version.get(), move |_, _, _| untrack(resume), false);
    }
}
