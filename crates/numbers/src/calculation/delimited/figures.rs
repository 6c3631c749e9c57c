//! Turns columns of formatted numbers into plain ones, in one unit.
//!
//! Each column is surveyed first, because `8,250` alone has two readings. A value with only one reading
//! decides the decimal mark. Failing that, the other columns or the file's separator do, and a remark
//! says that it is a guess. All values are then converted to the header's unit, or else to the file's
//! smallest unit of their dimension, so that such columns can be compared and added.
//!
//! For example, in `870 ms`, `3,2 s` and `1,250 s`, the `3,2` needs a decimal comma. So the column
//! becomes 870, 3200 and 1250, in `ms`.

use crate::calculation::column::{Column, is_mostly, is_placeholder, looks_numeric};
use crate::calculation::quantity::{Quantity, Unit};
use crate::calculation::table::InputTable;
use evidence::formats::text_table::Format;
use evidence::reading::Remark;

/// How the values of a column are written.
#[derive(Default)]
struct Survey {
    /// Whether some value has only this decimal mark as a possible reading.
    needs_point: bool,
    needs_comma: bool,
    /// The mark in values such as `1,234`, which have two readings.
    unclear_mark: Option<char>,
    /// Whether such a value ends in a zero.
    is_padded: bool,
    has_bare_integer: bool,
    /// Whether some value is not a number as SQL writes it.
    is_formatted: bool,
    /// Whether some value has a multiple such as `K`, and no unit.
    has_bare_multiple: bool,
    units: Vec<Unit>,
}

/// How a column of numbers is read.
struct Plan<'a> {
    survey: &'a Survey,
    decimal: char,
    /// Set if the decimal mark is a guess.
    doubt: Option<Remark>,
    /// That of the header, or else the column's smallest.
    unit: Unit,
    /// Whether the header gives `unit` to numbers without one.
    is_stated: bool,
}

/// `units` are from the row below the header, if there is one.
pub(super) fn convert(table: &mut InputTable, units: &[Option<Unit>], format: &Format) {
    let surveys: Vec<_> = table.columns.iter().map(Survey::take).collect();
    let needs = |test: fn(&Survey) -> bool| surveys.iter().flatten().any(test);
    let usual = match (needs(|survey| survey.needs_point), needs(|survey| survey.needs_comma)) {
        (true, false) => Some('.'),
        (false, true) => Some(','),
        _ => None,
    };
    let surveyed = table.columns.iter().zip(&surveys).enumerate();
    let plans = surveyed.map(|(index, (column, survey))| {
        let survey = survey.as_ref()?;
        let stated = units.get(index).copied().flatten().or_else(|| Unit::of_name(&column.name));
        let (decimal, doubt) = survey.choose_decimal(usual, format)?;
        let unit = survey.choose_unit(stated)?;
        Some(Plan { survey, decimal, doubt, unit, is_stated: stated == Some(unit) })
    });
    let plans: Vec<Option<Plan<'_>>> = plans.collect();
    let known: Vec<Unit> = plans.iter().flatten().filter_map(Plan::find_known_unit).collect();
    for (column, plan) in table.columns.iter_mut().zip(plans) {
        if let Some(plan) = plan {
            plan.share_unit(&known).apply(column);
        }
    }
}

impl Plan<'_> {
    /// `None` for a column of `m` alone, which may hold minutes or thousandths of a core.
    fn find_known_unit(&self) -> Option<Unit> {
        let is_known = self.is_stated || self.survey.units.iter().any(|unit| unit.symbol != "m");
        is_known.then_some(self.unit)
    }

    /// `known` are the units of all columns.
    fn share_unit(self, known: &[Unit]) -> Self {
        let Some(own) = self.find_known_unit().filter(|_| !self.is_stated) else { return self };
        let smallest = find_smallest(known.iter().filter(|unit| unit.dimension == own.dimension));
        Self { unit: smallest.unwrap_or(own), ..self }
    }

    fn apply(self, column: &mut Column) {
        let Self { survey, decimal, unit, .. } = self;
        let is_plain = !survey.is_formatted && decimal == '.';
        if !is_plain && !column.rewrite(|text| self.convert(text)) {
            return;
        }
        column.remarks.extend(self.doubt);
        if Unit::of_name(&column.name) != Some(unit) {
            column.unit = unit.symbol;
        }
        if survey.has_bare_multiple {
            column.remarks.push(Remark::warning("has values that are rounded to K, M or G"));
        } else if !column.unit.is_empty() || !survey.units.is_empty() {
            column.remarks.push(Remark::info(format!("is read in {}", unit.symbol)));
        }
    }

    fn convert(&self, text: &str) -> Option<String> {
        let other = if self.decimal == '.' { ',' } else { '.' };
        match Quantity::parse(text, self.decimal).or_else(|| Quantity::parse(text, other)) {
            Some(bare) if self.is_stated && bare.unit == Unit::NONE => bare.convert(Unit::NONE),
            Some(quantity) => quantity.convert(self.unit),
            None => Some(text.to_owned()),
        }
    }
}

fn find_smallest<'a>(units: impl Iterator<Item = &'a Unit>) -> Option<Unit> {
    units.copied().min_by(|left, right| left.scale.total_cmp(&right.scale))
}

impl Survey {
    /// `None` unless the column holds numbers.
    fn take(column: &Column) -> Option<Self> {
        let values = column.values().map(|(_, text)| text).filter(|text| !is_placeholder(text));
        let count = values.clone().count();
        if count == 0 || column.holds_names() {
            return None;
        }
        let mut survey = Self::default();
        let mut non_numbers = 0;
        for text in values {
            if !survey.add(text) {
                non_numbers += 1;
            }
            if !is_mostly(count - non_numbers, count) {
                return None;
            }
        }
        Some(survey)
    }

    /// Returns whether the text is a number.
    fn add(&mut self, text: &str) -> bool {
        let is_plain = looks_numeric(text);
        let decimals = text.split_once('.').map(|(_, fraction)| fraction.len());
        // Three decimals could also be a group of thousands.
        if is_plain && decimals != Some(3) {
            self.needs_point |= decimals.is_some();
            self.has_bare_integer |= decimals.is_none();
            return true;
        }
        let quantity = match (Quantity::parse(text, '.'), Quantity::parse(text, ',')) {
            (None, None) => return is_plain,
            (Some(point), Some(comma)) if point != comma => {
                let mark = if text.contains(',') { ',' } else { '.' };
                let is_mixed = self.unclear_mark.replace(mark).is_some_and(|other| other != mark);
                self.needs_point |= is_mixed;
                self.needs_comma |= is_mixed;
                self.is_padded |= point.number.ends_with('0');
                point
            }
            (Some(quantity), Some(_)) => {
                self.has_bare_integer = true;
                quantity
            }
            (Some(quantity), None) => {
                self.needs_point = true;
                quantity
            }
            (None, Some(quantity)) => {
                self.needs_comma = true;
                quantity
            }
        };
        self.is_formatted |= !is_plain;
        self.has_bare_multiple |= quantity.multiple > 1.0 && quantity.unit == Unit::NONE;
        if quantity.unit != Unit::NONE && !self.units.contains(&quantity.unit) {
            self.units.push(quantity.unit);
        }
        true
    }

    /// The decimal mark, with a remark if it is a guess. `usual` is that of the other columns.
    fn choose_decimal(
        &self,
        usual: Option<char>,
        format: &Format,
    ) -> Option<(char, Option<Remark>)> {
        let mark = match (self.needs_point, self.needs_comma, self.unclear_mark) {
            (true, true, Some(_)) => return None,
            (_, true, _) => return Some((',', None)),
            (true, false, _) | (false, false, None) => return Some(('.', None)),
            (false, false, Some(mark)) => mark,
        };
        // No format writes both 8.250 and 640, unless the mark separates thousands.
        let is_grouped = self.is_padded && self.has_bare_integer;
        // Spreadsheets separate with semicolons where the decimal mark is a comma.
        let conventional = if matches!(format, Format::Delimited(b';')) { ',' } else { '.' };
        let decimal = match mark {
            '.' if is_grouped => ',',
            _ if is_grouped => '.',
            '.' => usual.unwrap_or('.'),
            _ => usual.unwrap_or(conventional),
        };
        let role = if mark == decimal { "is the decimal mark" } else { "separates thousands" };
        let text = format!("is read as if the \"{mark}\" before three digits {role}");
        let is_ordinary =
            decimal == conventional && (is_grouped || mark == '.' && !self.has_bare_integer);
        let remark = if is_ordinary { Remark::info(text) } else { Remark::warning(text) };
        Some((decimal, (usual != Some(decimal)).then_some(remark)))
    }

    /// The unit of the header, or else the smallest one. `None` if they measure different things.
    fn choose_unit(&self, stated: Option<Unit>) -> Option<Unit> {
        let Some(own) = find_smallest(self.units.iter()) else {
            return Some(stated.unwrap_or(Unit::NONE));
        };
        let is_uniform = !self.has_bare_multiple
            && self.units.iter().all(|unit| unit.dimension == own.dimension);
        if !is_uniform {
            return None;
        }
        Some(stated.filter(|unit| unit.dimension == own.dimension).unwrap_or(own))
    }
}
