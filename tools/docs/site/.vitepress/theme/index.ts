/** The default theme of VitePress, with a component that draws Mermaid diagrams. */
import type { Mermaid } from 'mermaid';
import { type Theme, useData, withBase } from 'vitepress';
import DefaultTheme from 'vitepress/theme';
import { defineComponent, h, onMounted, ref, watch } from 'vue';
import './style.css';

let renderCount = 0;

const MermaidDiagram = defineComponent(
  (props: { source: string }) => {
    const { isDark } = useData();
    const attributes = ref({});
    const draw = async (): Promise<void> => {
      // Only the pages that have a diagram download Mermaid.
      const url = withBase('/mermaid/mermaid.esm.min.mjs');
      const { default: mermaid } = (await import(/* @vite-ignore */ url)) as { default: Mermaid };
      const theme = isDark.value ? 'dark' : 'default';
      mermaid.initialize({ startOnLoad: false, suppressErrorRendering: true, theme });
      renderCount += 1;
      try {
        const text = decodeURIComponent(props.source);
        const { svg } = await mermaid.render(`diagram-${renderCount}`, text);
        // On a narrow screen, the diagram scrolls before its text becomes too small to read.
        const style = { '--width': /max-width: ([\d.]+px)/.exec(svg)?.[1] };
        attributes.value = { 'data-theme': theme, innerHTML: svg, style };
      } catch (error) {
        attributes.value = { 'data-theme': theme, textContent: String(error) };
      }
    };
    onMounted(draw);
    watch(isDark, draw);
    return () => h('div', { class: 'diagram', ...attributes.value });
  },
  { props: ['source'] },
);

export default {
  extends: DefaultTheme,
  enhanceApp: ({ app }) => void app.component('MermaidDiagram', MermaidDiagram),
} satisfies Theme;
