//! Prepares the list of leads for the pages, the briefing and the chat, so that all show the same.

use super::{Answer, ChangesView, Event, OrderOfEvents, Sentence, Service, ServicesView, Target};

/// More names would not fit on the one line that these services share.
const MAX_NAMED_SERVICES: usize = 4;

/// A part of the list of leads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Group {
    Changes,
    Metrics,
    Logs,
}

impl Group {
    /// In the order in which they are shown. The long lines of the logs come last, so that they do not
    /// push the metrics off the first screen.
    pub const ALL: [Self; 3] = [Self::Changes, Self::Metrics, Self::Logs];

    /// The heading above its lines.
    pub fn title(self) -> &'static str {
        match self {
            Self::Changes => "Latest changes",
            Self::Metrics => "Metrics that moved",
            Self::Logs => "New in the logs",
        }
    }
}

impl OrderOfEvents {
    /// The lines of a group in order of time. Undated lines come last, and a playbook after them.
    pub fn list_group(&self, group: Group) -> Vec<&Answer> {
        let measured = self.moved.iter().chain(&self.failing);
        let mut answers: Vec<&Answer> = match group {
            Group::Changes => self.changed.iter().collect(),
            Group::Logs => measured.filter(|answer| answer.is_from_logs).collect(),
            Group::Metrics => measured.filter(|answer| !answer.is_from_logs).collect(),
        };
        answers.sort_by_key(|answer| (answer.is_playbook(), answer.at.is_none(), answer.at));
        answers
    }

    /// The lines of all fields, without the folded changes.
    pub fn list_answers(&self) -> impl Iterator<Item = &Answer> {
        self.changed.iter().chain(&self.moved).chain(&self.failing).chain(&self.passing_on)
    }

    /// Whether one of the answers is about this change.
    pub fn has_change(&self, change: &Event) -> bool {
        let mut answered = self.list_answers().filter_map(|answer| answer.change.as_ref());
        answered.any(|own| own.at == change.at && own.title == change.title)
    }

    /// Such as `Also affected: web and api`. `None` if no service passes the failure on.
    pub fn name_passing_on(&self) -> Option<String> {
        let mut names: Vec<&str> = self.passing_on.iter().map(|answer| &*answer.service).collect();
        if names.len() > MAX_NAMED_SERVICES {
            names.truncate(MAX_NAMED_SERVICES - 1);
            names.push("others");
        }
        let last = names.pop()?;
        if names.is_empty() {
            return Some(format!("Also affected: {last}"));
        }
        Some(format!("Also affected: {} and {last}", names.join(", ")))
    }

    fn list_mut(&mut self) -> [&mut Vec<Answer>; 5] {
        [
            &mut self.changed,
            &mut self.moved,
            &mut self.failing,
            &mut self.passing_on,
            &mut self.folded,
        ]
    }
}

impl ServicesView {
    /// The list of leads with only the answers, sentences and charts whose key `is_shown`. An
    /// answer is also left out with the row of its service.
    pub fn select_order(&self, is_shown: &dyn Fn(&str) -> bool) -> OrderOfEvents {
        let mut order = self.order.clone();
        for answers in order.list_mut() {
            answers.retain(|answer| {
                is_shown(&answer.key) && self.find_row(answer).is_none_or(|row| is_shown(&row.key))
            });
            for answer in answers {
                answer.sentences.retain(|sentence| is_shown(&sentence.key));
                answer.chart = answer.chart.take().filter(|chart| is_shown(&chart.shift.key));
            }
        }
        order
    }

    /// Notes in each sentence of the list of leads which query or log lines it opens.
    pub fn link_order(&self, scans: &ChangesView, mut order: OrderOfEvents) -> OrderOfEvents {
        for answer in order.list_mut().into_iter().flatten() {
            let mut sentences = std::mem::take(&mut answer.sentences);
            for sentence in &mut sentences {
                if sentence.target.is_none() {
                    sentence.target = self.find_target(scans, answer, sentence);
                }
            }
            answer.sentences = sentences;
        }
        order
    }

    fn find_row(&self, answer: &Answer) -> Option<&Service> {
        self.services.iter().find(|row| row.name == answer.service)
    }

    /// A sentence may be about another service than its answer, such as the client of a broker.
    fn find_target(
        &self,
        scans: &ChangesView,
        answer: &Answer,
        sentence: &Sentence,
    ) -> Option<Target> {
        if sentence.key.is_empty() && sentence.citation.is_none() {
            return None;
        }
        let own = Service {
            signals: answer.chart.iter().cloned().collect(),
            events: answer.change.iter().cloned().collect(),
            ..Service::default()
        };
        let mut rows = std::iter::once(&own).chain(self.find_row(answer)).chain(&self.services);
        rows.find_map(|row| {
            // A sentence without a key may cite a signal.
            let mut signals = row.signals.iter();
            let cited = signals
                .find(|signal| sentence.key.is_empty() && signal.cite() == sentence.citation);
            match cited {
                Some(signal) => Target::of_signal(scans, signal),
                None => Target::of_sentence(scans, row, sentence),
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::{Answer, OrderOfEvents, Sentence, Service, ServicesView};

    fn answer(service: &str) -> Answer {
        Answer { key: format!("metric {service}"), service: service.into(), ..Answer::default() }
    }

    #[test]
    fn the_services_that_pass_the_failure_on_share_one_line() {
        let name = |services: &[&str]| {
            let passing_on = services.iter().copied().map(answer).collect();
            OrderOfEvents { passing_on, ..OrderOfEvents::default() }.name_passing_on()
        };
        assert_eq!(name(&[]), None);
        assert_eq!(name(&["a"]).unwrap(), "Also affected: a");
        assert_eq!(name(&["a", "b", "c"]).unwrap(), "Also affected: a, b and c");
        let many = name(&["a", "b", "c", "d", "e"]).unwrap();
        assert_eq!(many, "Also affected: a, b, c and others");
    }

    #[test]
    fn dismissing_a_service_an_answer_or_a_sentence_removes_only_that() {
        let mut view = ServicesView::default();
        let row = Service { key: "service db".into(), name: "db".into(), ..Service::default() };
        view.services.push(row);
        let error = Sentence { key: "pattern timeout".into(), ..Sentence::default() };
        view.order.moved = vec![answer("db"), answer("cache")];
        view.order.failing = vec![Answer { sentences: vec![error], ..answer("api") }];
        let without = |dismissed: &str| view.select_order(&|key| key != dismissed);
        assert_eq!(without("service web"), view.order);
        assert_eq!(without("service db").moved, [answer("cache")]);
        assert_eq!(without("metric cache").moved, [answer("db")]);
        assert_eq!(without("pattern timeout").failing, [answer("api")]);
    }
}
