//! How long the values are.

use crate::distribution::{GrayZipf, YCSB_THETA};
use crate::size::Size;
use crate::spec::{FieldLengths, Update, Workload};
use rand::Rng;

/// Lengths of values: the sum of their fields.
#[derive(Clone, Debug)]
pub struct Lengths {
    field: Field,
    fields: u32,
    updated_fields: u32,
}

#[derive(Clone, Debug)]
enum Field {
    Sized(Size),
    Zipfian { min: u32, ranks: GrayZipf },
}

impl Lengths {
    pub fn new(workload: &Workload) -> Lengths {
        let &Workload { min_field_length: min, field_length: max, .. } = workload;
        let size = workload.value_size.as_ref().or(workload.field_size.as_ref());
        let field = match (size, workload.field_length_distribution) {
            (Some(size), _) => Field::Sized(size.clone()),
            (None, FieldLengths::Constant) => Field::Sized(Size::Constant(max)),
            (None, FieldLengths::Uniform) => Field::Sized(Size::Uniform([min, max])),
            (None, FieldLengths::Zipfian) => {
                let lengths = u64::from(max.saturating_sub(min)) + 1;
                Field::Zipfian { min, ranks: GrayZipf::new(lengths, YCSB_THETA) }
            }
        };
        let fields = workload.fields();
        let updated_fields = match workload.update {
            Update::Field => 1,
            Update::Record => fields,
        };
        Lengths { field, fields, updated_fields }
    }

    pub fn of_record<R: Rng>(&self, random: &mut R) -> usize {
        self.sum(self.fields, random)
    }

    pub(crate) fn of_update<R: Rng>(&self, random: &mut R) -> usize {
        self.sum(self.updated_fields, random)
    }

    fn sum<R: Rng>(&self, fields: u32, random: &mut R) -> usize {
        match &self.field {
            Field::Sized(Size::Constant(size)) => fields as usize * *size as usize,
            Field::Sized(size) => (0..fields).map(|_| size.draw(random) as usize).sum(),
            Field::Zipfian { min, ranks } => {
                (0..fields).map(|_| *min as usize + ranks.rank(random) as usize).sum()
            }
        }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use crate::{OperationStream, Workload};

    #[test]
    fn values_have_the_lengths_that_were_asked_for() {
        let lengths = |distribution: &str| -> Vec<usize> {
            let yaml = format!(
                "proportions: {{update: 1}}\nfield_count: 1\nfield_length: 1000\n\
                 min_field_length: 10\nfield_length_distribution: {distribution}"
            );
            let workload = Workload::from_yaml(&yaml).unwrap();
            let stream = OperationStream::new(&workload, 100, 1, 0).take(60_000);
            let loaded = (0..1_000).map(|number| workload.record(1, number).1);
            stream.filter_map(|it| it.value).chain(loaded).map(|value| value.len()).collect()
        };
        for (distribution, below_100, smallest) in
            [("constant", 0.0, 1_000), ("uniform", 0.09, 10), ("zipfian", 0.68, 10)]
        {
            let lengths = lengths(distribution);
            let below = lengths.iter().filter(|length| **length < 100).count() as f64;
            assert!((below / lengths.len() as f64 - below_100).abs() < 0.02, "{distribution}");
            assert_eq!(lengths.iter().min(), Some(&smallest), "{distribution}");
            assert_eq!(lengths.iter().max(), Some(&1_000), "{distribution}");
        }
    }
}
