/** A line over time, drawn by uPlot. The page loads this file on first use. */
import type { VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';

const heightPixels = 150;
const secondsMin = 60;
/** These colours suit both themes. */
const axis: uPlot.Axis = {
  stroke: '#788496',
  font: '11px Inter, system-ui, sans-serif',
  grid: { stroke: '#78849626', width: 1 },
  ticks: { show: false },
};
const powersOfTwo = Array.from({ length: 50 }, (_, power) => 2 ** power);

export interface ChartProps {
  readonly title: string;
  readonly seconds: number[];
  readonly values: number[];
  readonly isBytes: boolean;
  format(value: number): string;
}

function optionsOf(
  { format, isBytes }: ChartProps,
  onPoint: (index: number | undefined) => void,
): uPlot.Options {
  return {
    width: 0,
    height: heightPixels,
    // Half of the last time label can lie right of the plot.
    padding: [12, 26, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false } },
    scales: {
      x: { range: (_, min, max) => [Math.min(min, max - secondsMin), max] },
      y: { range: (_, _min, max) => [0, Math.max(isBytes ? 1024 : 1, max * 1.2)] },
    },
    axes: [
      { ...axis, size: 24, space: 60, values: '{HH}:{mm}:{ss}' },
      {
        ...axis,
        size: 62,
        values: (_, ticks) => ticks.map(format),
        ...(isBytes ? { incrs: powersOfTwo } : {}),
      },
    ],
    series: [{}, { stroke: '#3b82f6', fill: '#3b82f622', width: 2, points: { show: false } }],
    hooks: { setCursor: [({ cursor }) => onPoint(cursor.idx ?? undefined)] },
  };
}

/** The figure is that of the point under the pointer, or else the newest. */
export function Chart(props: ChartProps): VNode {
  const { title, seconds, values, format } = props;
  const [index, setIndex] = useState<number | undefined>(undefined);
  const element = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  useLayoutEffect(() => {
    const parent = element.current;
    if (parent === null) return undefined;
    const made = new uPlot(
      { ...optionsOf(props, setIndex), width: parent.clientWidth },
      [seconds, values],
      parent,
    );
    const observer = new ResizeObserver(() =>
      made.setSize({ width: parent.clientWidth, height: heightPixels }),
    );
    observer.observe(parent);
    plot.current = made;
    return () => {
      observer.disconnect();
      made.destroy();
    };
  }, []);
  useLayoutEffect(() => plot.current?.setData([seconds, values]), [seconds.at(-1)]);
  return (
    <figure class="card total">
      <figcaption>
        <p>{title}</p>
        <b>{format(values.at(index ?? -1) ?? 0)}</b>
      </figcaption>
      <div ref={element} />
    </figure>
  );
}
