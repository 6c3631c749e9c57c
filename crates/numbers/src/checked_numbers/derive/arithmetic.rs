//! Lists the results of one step of arithmetic on some operands.
//!
//! Each pair of operands is tried in both orders with each operation, and so is each run of three
//! or more. Only the operations that people use to get the wanted unit are kept, because every
//! further result makes a chance match likelier.
//!
//! For example, 137 and 619 give three percentages: 137 ÷ 619 = 22%, and the changes from one to
//! the other, +352% and −78%. For a plain number, they give 482, 756, 4.5 and 84,803.

use super::operands::Operand;
use claims::measurement::Measurement;
use claims::unit::{Dimension, Unit};
use claims::wording::{FALLS, RISES, SUM_WORDS, Wording};
use claims::words::MEAN;

/// The lengths of the runs that are added up. Two operands are a pair, and a sentence seldom lists
/// more.
const RUN_LENGTHS: std::ops::RangeInclusive<usize> = 3..=6;
/// How many of the closest operands may be a part of an unstated whole.
const MAX_PARTS: usize = 2;
/// One way to combine operands.
pub(super) struct Derivation<'a> {
    operation: Operation,
    pub terms: Vec<&'a Operand>,
    /// In the base unit of its dimension.
    pub value: f64,
    /// How many operands are closer to the number than its farthest term.
    pub distance: usize,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Operation {
    Difference,
    Sum,
    Quotient,
    /// The difference as a share of the second term.
    Change,
    Product,
    Mean,
    /// The sum of the later terms as a share of the first.
    Share,
}

/// An operand, and how many others are closer to the number.
struct Term<'a> {
    operand: &'a Operand,
    distance: usize,
}

impl Derivation<'_> {
    /// Whether the words around the number allow for this operation: `in total` is not a
    /// difference, and a drop is not a rise.
    pub(crate) fn is_as_worded(&self, wording: &Wording) -> bool {
        let is_comparison =
            matches!(&*wording.word_after, "more" | "fewer" | "less" | "higher" | "lower");
        let is_fall =
            wording.says(&FALLS) || matches!(&*wording.word_after, "fewer" | "less" | "lower");
        let is_change = is_comparison
            || wording.is_change()
            || (wording.word_before == "of" && (is_fall || wording.says(&RISES)));
        match self.operation {
            Operation::Change if is_change => (self.value < 0.0) == is_fall,
            Operation::Difference => is_change || !wording.says(&SUM_WORDS),
            Operation::Quotient if is_comparison => self.value > 1.0,
            _ => !is_change,
        }
    }

    pub fn format(&self) -> String {
        let join = |skipped: usize, sign: &str| {
            let terms = self.terms.iter().skip(skipped).map(|term| term.text.as_str());
            terms.collect::<Vec<_>>().join(sign)
        };
        let first = self.terms.first().map_or("", |term| &term.text);
        let last = self.terms.last().map_or("", |term| &term.text);
        match self.operation {
            Operation::Difference => join(0, " − "),
            Operation::Sum => join(0, " + "),
            Operation::Quotient => join(0, " ÷ "),
            Operation::Product => join(0, " × "),
            Operation::Change => format!("({}) ÷ {last}", join(0, " − ")),
            Operation::Mean => format!("({}) ÷ {}", join(0, " + "), self.terms.len()),
            Operation::Share => format!("({}) ÷ {first}", join(1, " + ")),
        }
    }
}

impl Operation {
    const ON_PAIRS: [Self; 5] =
        [Self::Difference, Self::Sum, Self::Quotient, Self::Change, Self::Product];

    /// Whether people calculate a number in the unit `wanted` in this way. Where the order of the
    /// operands makes no difference, only that of the text is accepted, so that a result arises
    /// once.
    fn fits(self, a: &Operand, b: &Operand, wanted: Unit) -> bool {
        use Dimension::{Factor, Percentage, Plain, Rate, Size, Time};
        let result = wanted.dimension;
        let is_alike = a.dimension == b.dimension;
        match (self, a.dimension, b.dimension, result) {
            (Self::Difference, ..) => is_alike && a.dimension == result && a.value > b.value,
            (Self::Sum, ..) => is_alike && a.dimension == result && a.position < b.position,
            // Percentage points are only added and subtracted.
            _ if wanted == Unit::POINT => false,
            (Self::Change, _, _, Percentage) => is_alike && a.value != b.value,
            (Self::Quotient, Plain, Time, Rate)
            | (Self::Quotient, Time, Plain, Time)
            | (Self::Quotient, Size, Plain | Time, Size) => true,
            (Self::Quotient, Plain, Plain, Plain) => a.value > b.value && b.value > 1.0,
            (Self::Quotient, _, _, Factor | Plain) => is_alike && a.value > b.value,
            (Self::Quotient, _, _, Percentage) => {
                is_alike && a.dimension != Percentage && a.value <= b.value
            }
            (Self::Product, Plain, Plain, Plain) => a.position < b.position,
            (Self::Product, Rate, Time, Plain) => true,
            (Self::Product, Plain | Percentage, _, Plain | Time | Size | Rate) => {
                b.dimension == result
            }
            _ => false,
        }
    }

    fn apply<'a>(
        self,
        a: &'a Operand,
        b: &'a Operand,
        wanted: &Measurement,
        distance: usize,
    ) -> Option<Derivation<'a>> {
        if !self.fits(a, b, wanted.quantity.unit) {
            return None;
        }
        let value = match self {
            Self::Difference => a.value - b.value,
            Self::Sum => a.value + b.value,
            Self::Quotient | Self::Share => a.value / b.value,
            Self::Change => a.value / b.value - 1.0,
            Self::Product => a.value * b.value,
            Self::Mean => a.value.midpoint(b.value),
        };
        Some(Derivation { operation: self, terms: vec![a, b], value, distance })
    }
}

/// Every result in the unit of `wanted`. `operands` and the results are ordered closest first.
pub(super) fn combine<'a>(wanted: &Measurement, operands: &'a [Operand]) -> Vec<Derivation<'a>> {
    let mut all = Vec::new();
    for (distance, far) in operands.iter().enumerate() {
        for (a, b) in operands.iter().take(distance).flat_map(|near| [(near, far), (far, near)]) {
            for operation in Operation::ON_PAIRS {
                all.extend(operation.apply(a, b, wanted, distance));
            }
        }
    }
    if wanted.has_several_digits() {
        let dimension = wanted.quantity.unit.dimension;
        all.extend(combine_runs(wanted, operands, dimension));
        if dimension == Dimension::Percentage {
            // Several counts may be a share of another.
            all.extend(combine_runs(wanted, operands, Dimension::Plain));
        }
    }
    all.sort_by_key(|derivation| derivation.distance);
    all
}

/// The shares and rates that the closest operands give with a whole that the text does not state.
pub(super) fn combine_with_wholes<'a>(
    wanted: &Measurement,
    operands: &'a [Operand],
    wholes: &'a [Operand],
) -> Vec<Derivation<'a>> {
    if !matches!(wanted.quantity.unit.dimension, Dimension::Percentage | Dimension::Rate) {
        return Vec::new();
    }
    let mut all = Vec::new();
    for part in operands.iter().take(MAX_PARTS) {
        for whole in wholes {
            all.extend(Operation::Quotient.apply(part, whole, wanted, 0));
            all.extend(Operation::Difference.apply(whole, part, wanted, 0));
        }
    }
    all
}

/// The results of the operands of one dimension that follow each other in the text.
fn combine_runs<'a>(
    wanted: &Measurement,
    operands: &'a [Operand],
    dimension: Dimension,
) -> Vec<Derivation<'a>> {
    let terms = operands.iter().enumerate().map(|(distance, operand)| Term { operand, distance });
    let mut terms: Vec<_> = terms.filter(|term| term.operand.dimension == dimension).collect();
    terms.sort_by_key(|term| term.operand.position);
    let runs = RUN_LENGTHS.flat_map(|length| terms.windows(length));
    runs.flat_map(|run| combine_run(wanted, run)).collect()
}

/// The sum and the mean of a run, and what its later terms leave of the first or are of it.
fn combine_run<'a>(wanted: &Measurement, run: &[Term<'a>]) -> Vec<Derivation<'a>> {
    let Some((Term { operand: first, .. }, rest)) = run.split_first() else { return Vec::new() };
    let others: f64 = rest.iter().map(|term| term.operand.value).sum();
    let sum = first.value + others;
    let derive = |operation, value| Derivation {
        operation,
        terms: run.iter().map(|term| term.operand).collect(),
        value,
        distance: run.iter().map(|term| term.distance).max().unwrap_or(0),
    };
    let mut results = Vec::new();
    if first.dimension == wanted.quantity.unit.dimension {
        results.push(derive(Operation::Sum, sum));
        if wanted.wording.mentions(&[MEAN]) {
            results.push(derive(Operation::Mean, sum / run.len() as f64));
        }
        if others < first.value {
            results.push(derive(Operation::Difference, first.value - others));
        }
    } else if others <= first.value {
        results.push(derive(Operation::Share, others / first.value));
    }
    results
}
